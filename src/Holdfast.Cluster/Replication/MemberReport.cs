using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Replication;

/// <summary>What a member's database server is doing.</summary>
public enum MemberState
{
    /// <summary>The server is not running, or the member waits for a primary to clone.</summary>
    Stopped,
    Initializing,
    Cloning,
    Rewinding,
    Starting,

    /// <summary>The server is in recovery and accepts read-only connections.</summary>
    Standby,
    Primary,

    /// <summary>The last attempt to start or repair it failed; see <see cref="MemberReport.Problem"/>.</summary>
    Failed,
}

/// <summary>
/// What a member last reported: key <c>members/{role}@{node}</c>. It may be out of date, so it can rule a standby out or
/// rank it, but never proves that a promotion is lossless.
/// </summary>
public sealed record MemberReport
{
    /// <summary>Gets the incarnation of the node's lease in which it was written.</summary>
    public required long Incarnation { get; init; }

    public required MemberState State { get; init; }

    /// <summary>Gets when it was written, on the member's wall clock; for display only.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Gets the system identifier of its data directory; null without a usable one.</summary>
    public string? SystemId { get; init; }

    /// <summary>Gets the <see cref="DataCopy.Id"/> of its data directory; null without a usable one.</summary>
    public string? CopyId { get; init; }

    /// <summary>Gets the end of its flushed WAL.</summary>
    public WalPosition? Position { get; init; }

    /// <summary>Gets how far a standby has replayed.</summary>
    public long? ReplayLsn { get; init; }

    /// <summary>Gets the node that a standby is streaming from.</summary>
    public NodeName? Upstream { get; init; }

    /// <summary>Gets a primary's standbys, sampled together with its own position.</summary>
    public ImmutableArray<StandbyLink> Standbys { get; init; } = [];

    /// <summary>Gets whether a primary admits clients.</summary>
    public bool AdmitsClients { get; init; }

    /// <summary>Gets whether a primary's commits wait for a standby that is not connected.</summary>
    public bool WritesBlocked { get; init; }

    /// <summary>Gets whether a primary has completed no commit for <c>write-timeout</c>, whatever the cause.</summary>
    public bool WritesStalled { get; init; }

    /// <summary>Gets whether its disk completes no write: for <c>write-timeout</c>, or half of that on a standby.</summary>
    public bool DiskStalled { get; init; }

    /// <summary>Gets whether it is the last primary, which stays stopped at its shutdown record (replication rule 15).</summary>
    public bool IsResumable { get; init; }

    /// <summary>Gets whether a delayed standby does not stream, because it first applies the WAL that it holds.</summary>
    public bool IsDelaying { get; init; }

    /// <summary>Gets whether a primary's pending restart lowers one of its <see cref="Limits"/>.</summary>
    public bool LowersLimits { get; init; }

    /// <summary>Gets what the last look at its catalogs found; null before the first.</summary>
    public CatalogFindings? Findings { get; init; }

    /// <summary>Gets the logical slots that a client could use if it were the primary.</summary>
    public ImmutableArray<LogicalSlot> Slots { get; init; } = [];

    /// <summary>Gets the revision of the credentials that it has applied.</summary>
    public long SecretsRevision { get; init; }

    /// <summary>Gets the data directories that a major upgrade or its rollback set aside.</summary>
    public ImmutableArray<KeptCopy> Kept { get; init; } = [];

    /// <summary>Gets the changed parameters that take effect at the next restart.</summary>
    public ImmutableArray<string> PendingRestart { get; init; } = [];

    /// <summary>Gets the running values of <c>max_connections</c> and the other limits that no standby may have lower.</summary>
    public IReadOnlyDictionary<string, int>? Limits { get; init; }

    /// <summary>Gets the revision of the role's declaration that <see cref="PendingRestart"/> accounts for.</summary>
    public long? SpecRevision { get; init; }

    /// <summary>Gets the server's version, such as <c>15.8</c>.</summary>
    public string? Version { get; init; }

    /// <summary>Gets what is wrong, with the next step.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets the directories of WAL that rewinds and clones set aside, newest first.</summary>
    public ImmutableArray<DivergedWal> Diverged { get; init; } = [];
}

/// <summary>A standby's connection, as the primary sees it.</summary>
/// <param name="IsStreaming">Whether it has finished its initial catch-up.</param>
/// <param name="IsSynchronous">Whether the server makes commits wait for it.</param>
public sealed record StandbyLink(
    NodeName Node,
    long FlushLsn,
    long ReplayLsn,
    bool IsStreaming,
    bool IsSynchronous,
    TimeSpan? ReplayLag = null
);

/// <summary>WAL that a member had beyond the point where the current primary's history leaves its own.</summary>
public sealed record DivergedWal(WalPosition Fork, long Bytes, string Path, DateTimeOffset At);
