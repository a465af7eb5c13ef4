using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Nodes;

/// <summary>What can be done to a vault itself, at once.</summary>
public enum VaultAct
{
    /// <summary>It is made.</summary>
    Create,

    /// <summary>A password is added that opens it too.</summary>
    AddKey,

    /// <summary>A password opens it no more.</summary>
    RemoveKey,

    /// <summary>Locks are removed whose owners are gone, or all of them.</summary>
    Unlock,
}

/// <summary>POST /v1/nodes/{node}/vault: changes a vault from that node. For administrators, because vault and password file are whatever is named.</summary>
/// <param name="Vault">The vault: a folder, or a <c>rest:</c>, <c>s3:</c>, <c>sftp:</c> or <c>rclone:</c> location.</param>
/// <param name="PasswordFile">The file on that node with its password.</param>
/// <param name="Password">The new password itself; for <see cref="VaultAct.AddKey"/>. It is never recorded.</param>
/// <param name="NewPasswordFile">Or the file on that node which has it.</param>
/// <param name="Key">The key, by its id; for <see cref="VaultAct.RemoveKey"/>.</param>
/// <param name="All">Also locks of who may be at work; for <see cref="VaultAct.Unlock"/>.</param>
/// <param name="Like">The vault that the new one shall cut files like, so that copies between them share content; for <see cref="VaultAct.Create"/>.</param>
/// <param name="LikePasswordFile">The file with that one's password.</param>
public sealed record VaultActRequest(
    VaultAct Act, string Vault, string PasswordFile, string? Password = null, string? NewPasswordFile = null, string? Key = null, bool All = false, string? Like = null, string? LikePasswordFile = null);

/// <summary>POST /v1/nodes/{node}/dump: a file of a snapshot, or a folder as a tar archive, as it comes. For administrators, because vault and password file are whatever is named; and recorded, because it hands out what was protected.</summary>
/// <param name="Vault">The vault: a folder, or a <c>rest:</c>, <c>s3:</c>, <c>sftp:</c> or <c>rclone:</c> location.</param>
/// <param name="PasswordFile">The file on that node with its password.</param>
/// <param name="Snapshot">The snapshot's id.</param>
/// <param name="Path">The file or folder.</param>
public sealed record DumpRequest(string Vault, string PasswordFile, string Snapshot, string Path)
{
    /// <summary>The record format from which every node knows <see cref="Zip"/>.</summary>
    public const int ZipSinceFormat = 4;

    /// <summary>Gets whether a directory is written as a ZIP archive instead of tar.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Zip { get; init; }

    /// <summary>Gets whether the path is one of the file systems inside an image.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Inside { get; init; }

    /// <summary>Gets how to open those file systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Vaults.InsideOptions? InsideOptions { get; init; }
}
