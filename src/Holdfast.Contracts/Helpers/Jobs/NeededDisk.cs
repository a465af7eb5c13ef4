namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>A disk of a role that a job reads. Where it is not mounted there is an empty folder, which must not be taken for what is on it.</summary>
/// <param name="Role">The role.</param>
/// <param name="Folder">Where its disk is mounted.</param>
/// <param name="Device">Major and minor number of the file system that is mounted there, such as <c>8:1</c>; null when the disk is not.</param>
public sealed record NeededDisk(string Role, string Folder, string? Device);
