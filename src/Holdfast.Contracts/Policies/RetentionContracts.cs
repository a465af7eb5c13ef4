using Holdfast.Cluster.Settings;
using Holdfast.Model.Retention;

namespace Holdfast.Contracts.Policies;

/// <summary>
/// Asks a node what retention would remove from a vault. The node adds the rules of the cluster's jobs.
/// </summary>
/// <param name="Job">The prune job whose next run is meant; null for all policies.</param>
/// <param name="Policies">The IDs of the policies that change.</param>
/// <param name="Claims">What those policies keep in the vault after the change.</param>
public sealed record RetentionQuery(
    string? Job = null,
    IReadOnlyList<string>? Policies = null,
    IReadOnlyList<RetentionClaim>? Claims = null
)
{
    /// <summary>Gets the snapshot whose suspect change would be accepted, instead of a change of policies.</summary>
    public string? AcceptedSnapshot { get; init; }
}

/// <summary>What a change of policies, or the next run of a prune job, removes from one vault.</summary>
/// <param name="RestorePoints">The number of restore points that expire because of it.</param>
/// <param name="AlreadyDue">The number of its policies' further points that expire without the change too.</param>
/// <param name="LogSnapshots">The number of WAL or binary log snapshots that expire because of it.</param>
/// <param name="OldestKept">The time of the oldest restore point that stays.</param>
/// <param name="Expiring">The first 1,000 of those restore points, the newest first.</param>
/// <param name="Unmanaged">The histories that no retention rule applies to afterwards.</param>
public sealed record RetentionReport(
    string Vault,
    int RestorePoints,
    int AlreadyDue,
    int LogSnapshots,
    DateTimeOffset? OldestKept,
    IReadOnlyList<ExpiringSnapshot> Expiring,
    IReadOnlyList<UnmanagedHistory> Unmanaged
)
{
    public const int MaxListed = 1000;

    /// <summary>Gets how long what expires can be recovered; the shortest period if several apply.</summary>
    public double? UndoSeconds { get; init; }
}

/// <summary>What a cluster's policies keep in a vault. Other rules spare it.</summary>
/// <param name="KeepsTrash">Whether the node's clock may be wrong, so that no deadline in the trash counts.</param>
public sealed record PolicyClaims(
    IReadOnlyList<RetentionClaim> Claims,
    string? Cluster,
    IReadOnlyList<ClusterPredecessor>? Predecessors,
    IReadOnlyList<RecoveryFork>? Forks,
    bool KeepsTrash = false
);

public sealed record ExpiringSnapshot(string Id, DateTimeOffset Time, string Host);

/// <summary>Snapshots of one host and one set of paths that no retention rule applies to.</summary>
/// <param name="Id">Names them for an adoption or an expiry.</param>
/// <param name="Kind">files, database, log or safety-copy. Images, machines and manifests count as files.</param>
/// <param name="Bytes">The data that these snapshots added to the vault. Later snapshots may share it.</param>
public sealed record UnmanagedHistory(
    string Id,
    string Vault,
    string Kind,
    string Host,
    IReadOnlyList<string> Paths,
    int Snapshots,
    DateTimeOffset Oldest,
    DateTimeOffset Newest,
    long Bytes
)
{
    public const string Files = "files";
    public const string Database = "database";
    public const string Log = "log";
    public const string SafetyCopy = "safety-copy";

    /// <summary>Gets the node that made the newest snapshot.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the item that the newest snapshot's tag names. Anyone with a key can change tags.</summary>
    public string? Item { get; init; }

    /// <summary>Gets policy/ID or job/NAME, if the newest snapshot records who made it.</summary>
    public string? Owner { get; init; }

    /// <summary>Gets whether a job made the newest snapshot, and not a command or restic.</summary>
    public bool FromJob { get; init; }

    /// <summary>Gets how many of the snapshots are under a legal hold or in use, and so cannot expire.</summary>
    public int Held { get; init; }

    /// <summary>Gets whether a policy manages some of the snapshots until the previewed change.</summary>
    public bool WasManaged { get; init; }
}

/// <param name="Warnings">The vaults that could not be listed.</param>
public sealed record UnmanagedList(IReadOnlyList<UnmanagedHistory> Histories, IReadOnlyList<string> Warnings);

/// <param name="Histories">
/// Their IDs; null for those of jobs that backed up the same data as the policy's items.
/// </param>
/// <param name="Item">The item that continues them, by its path, name or key; null to find it by their paths.</param>
/// <param name="Vault">Null for all vaults of the policy.</param>
/// <param name="Until">The time of the newest snapshot to adopt, from the dry run; null for all.</param>
public sealed record AdoptRequest(
    IReadOnlyList<string>? Histories = null,
    string? Item = null,
    string? Vault = null,
    DateTimeOffset? Until = null
);

/// <param name="Effects">
/// One sentence for each history, and for what the policy's rules then expire in each vault.
/// </param>
public sealed record AdoptResult(
    string Message,
    IReadOnlyList<UnmanagedHistory> Histories,
    IReadOnlyList<RetentionReport> Retention,
    IReadOnlyList<string> Effects
);

/// <param name="History">The ID of an unmanaged history.</param>
/// <param name="Until">The time of the newest snapshot to expire, from the dry run; null for all.</param>
/// <param name="Delay">How long the snapshots stay in the trash; 0s for not at all. The default is 7d.</param>
public sealed record ExpireRequest(string History, DateTimeOffset? Until = null, string? Delay = null);

/// <param name="Expired">The number of snapshots that were forgotten, or would be.</param>
public sealed record ExpireResult(string Message, UnmanagedHistory History, int Expired);

/// <param name="Name">The new name.</param>
public sealed record RenamePolicyRequest(string Name);

/// <param name="Snapshot">The ID of a snapshot from after the change, or its first digits.</param>
public sealed record AcceptChangeRequest(string Snapshot);

/// <param name="Retention">What the policies expire in this vault because of it.</param>
public sealed record AcceptChangeResult(string Message, RetentionReport Retention);
