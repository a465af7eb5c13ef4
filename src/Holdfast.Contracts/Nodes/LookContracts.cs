using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Nodes;

/// <summary>What can be looked at on a node.</summary>
public enum LookKind
{
    /// <summary>Its volumes and the shared ones that it knows of.</summary>
    Volumes,

    /// <summary>The snapshots of a vault, as this node reaches it.</summary>
    Snapshots,

    /// <summary>One folder of a snapshot.</summary>
    Files,

    /// <summary>Files in all snapshots of a vault, by a pattern.</summary>
    Find,

    /// <summary>What differs between two snapshots.</summary>
    Differences,

    /// <summary>What the snapshots of a vault hold, and take in it.</summary>
    Statistics,

    /// <summary>The backups of databases in a vault.</summary>
    Databases,

    /// <summary>What a restore would do, of files or of a database.</summary>
    RestorePreview,

    /// <summary>The keys of a vault: each has a password of its own.</summary>
    Keys,

    /// <summary>What work on a vault would do.</summary>
    WorkPreview,

    /// <summary>The subdirectories of a directory on the node.</summary>
    Directories,

    /// <summary>The database servers that run on the node.</summary>
    DatabaseServers,

    /// <summary>Whether a vault is there. It needs no password.</summary>
    Probe,

    /// <summary>The scenarios of <c>holdfast recover</c>.</summary>
    RecoveryScenarios,

    /// <summary>The plan of a disaster recovery.</summary>
    RecoveryPlan,

    /// <summary>The node's unfinished disaster recoveries.</summary>
    UnfinishedRecoveries,

    /// <summary>The size and free space of a vault. It needs no password.</summary>
    Usage,

    /// <summary>Files and their versions, by a part of the name.</summary>
    Search,

    /// <summary>What retention would remove from a vault, and the snapshots that it does not manage.</summary>
    Retention,

    /// <summary>Which of the expected restore points a vault still has.</summary>
    Presence,

    /// <summary>What would make a replay of a running server's binary log inexact.</summary>
    ReplayRisks,

    /// <summary>The setting that keeps a running server's log from being usable.</summary>
    LogObstacles,

    /// <summary>The size of what a backup would read, and the patterns that match nothing.</summary>
    SourceSize,
}

/// <summary>
/// POST /v1/nodes/{node}/look: looks at something on a node, and answers with JSON or JSON lines. Changes nothing. For
/// administrators, because vault and password file are whatever is named.
/// </summary>
/// <param name="Vault">The vault: a folder, or a <c>rest:</c>, <c>s3:</c>, <c>sftp:</c> or <c>rclone:</c> location; for all but volumes.</param>
/// <param name="PasswordFile">The file on that node with its password.</param>
/// <param name="Snapshot">The snapshot's id.</param>
/// <param name="Path">The folder to list, or the pattern to find: names with <c>*</c> and <c>?</c>, or whole paths with a slash.</param>
/// <param name="Paths">What would be restored; everything when it is empty.</param>
/// <param name="Target">Where to.</param>
/// <param name="Database">The database that would be restored; null for files.</param>
/// <param name="Other">The snapshot that is compared with.</param>
/// <param name="Work">The work that would be done.</param>
public sealed record LookRequest(
    LookKind Kind, string? Vault = null, string? PasswordFile = null, string? Snapshot = null, string? Path = null, IReadOnlyList<string>? Paths = null, string? Target = null, DatabaseWanted? Database = null, string? Other = null,
    VaultWork? Work = null)
{
    /// <summary>Gets whether paths are those of the file systems inside an image.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Inside { get; init; }

    /// <summary>Gets how to open those file systems.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Vaults.InsideOptions? InsideOptions { get; init; }

    /// <inheritdoc cref="Jobs.RestoreJob.OwnershipByName"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool? OwnershipByName { get; init; }

    /// <inheritdoc cref="Jobs.RestoreJob.ReplaceSource"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ReplaceSource { get; init; }

    /// <summary>Gets the account that lists or measures directories; null for the agent's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? User { get; init; }

    /// <summary>Gets the time of the newest snapshot to search; null for no limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>Gets the page of snapshots that is wanted; null for all of them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Helpers.Vaults.CatalogQuery? Catalog { get; init; }

    /// <summary>Gets whether a list of database backups needs only the newest WAL snapshot of each database.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NewestWalOnly { get; init; }

    /// <summary>Gets whether the answer says if the requested snapshot is an image.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FindImage { get; init; }

    /// <summary>Gets the change or the prune job whose effect on the snapshots is wanted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Policies.RetentionQuery? Retention { get; init; }

    /// <summary>Gets the encoded list of the restore points that the vault had at the last comparison.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public byte[]? Expected { get; init; }

    /// <summary>Gets the database server to ask.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Helpers.Vaults.ServerAddress? Server { get; init; }

    /// <summary>Gets the directories or the image to measure.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Helpers.Vaults.SourceQuery? Source { get; init; }

    /// <summary>Gets the disaster recovery to plan.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DisasterRecovery.DisasterRecoveryRequest? Recovery { get; init; }
}
