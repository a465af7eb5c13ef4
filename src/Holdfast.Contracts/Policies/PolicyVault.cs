namespace Holdfast.Contracts.Policies;

/// <summary>A vault as policies name it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Location">Where it is, as every node reaches it: a folder, or a <c>rest:</c>, <c>s3:</c>, <c>sftp:</c> or <c>rclone:</c> location.</param>
/// <param name="PasswordFile">The file with its password, at the same absolute path on every node.</param>
/// <param name="Node">Its access node; null if every node reaches it.</param>
public sealed record PolicyVault(string Name, string Location, string PasswordFile, string? Node = null);
