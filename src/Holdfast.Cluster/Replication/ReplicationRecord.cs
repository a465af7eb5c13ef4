using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// Which copies of a replicated database hold every acknowledged commit: key <c>replication/{role}</c>. It is absent
/// until the first primary has a database. The role's owner writes it on condition that its placement is unchanged.
/// </summary>
public sealed record ReplicationRecord
{
    public const int PromotionsKept = 10;

    /// <summary>Gets PostgreSQL's system identifier.</summary>
    public required string SystemId { get; init; }

    /// <summary>Gets the copy that last claimed the right to accept writes.</summary>
    public required DataCopy Primary { get; init; }

    /// <summary>Gets the epoch of the placement in which it did.</summary>
    public required Epoch Epoch { get; init; }

    /// <summary>Gets the timeline of that claim. It grows with each promotion, so that no timeline is used twice.</summary>
    public required int Timeline { get; init; }

    /// <summary>Gets the standbys that hold every acknowledged commit. Each new commit waits for all of them.</summary>
    public ImmutableArray<DataCopy> Synchronous { get; init; } = [];

    /// <summary>Gets an LSN that the primary and all of <see cref="Synchronous"/> have flushed; a copy below it was rolled back.</summary>
    public long FloorLsn { get; init; }

    /// <summary>Gets how the primary ended if it was shut down cleanly. The next claim clears it.</summary>
    public CleanStop? CleanStop { get; init; }

    /// <summary>Gets the copy that an administrator chose despite the loss. The next claim clears it.</summary>
    public DataCopy? Forced { get; init; }

    /// <summary>Gets the store generation in which <see cref="Forced"/> was chosen.</summary>
    public int ForcedInGeneration { get; init; }

    /// <summary>Gets the copies that are to be cloned again. Only force promotes them.</summary>
    public ImmutableArray<DataCopy> Discarded { get; init; } = [];

    /// <summary>Gets the timelines that discarded copies began without a claim. Claims skip their numbers.</summary>
    public ImmutableArray<UnclaimedTimeline> Unclaimed { get; init; } = [];

    /// <summary>Gets the last changes of primary, and some failovers before them, newest first.</summary>
    public ImmutableArray<Promotion> Promotions { get; init; } = [];

    [SinceFormat(ReplicationSpec.OperationsFormat)]
    public MajorUpgrade? Upgrade { get; init; }

    [SinceFormat(ReplicationSpec.OperationsFormat)]
    public ReplacedDatabase? Replaced { get; init; }

    /// <summary>Gets whether the primary has yet to start the base backups of a new backup chain.</summary>
    [SinceFormat(ReplicationSpec.OperationsFormat)]
    public bool NeedsBackup { get; init; }

    internal IEnumerable<DataCopy> LosslessCopies => Synchronous.Prepend(Primary).Union(CleanStop?.Holders ?? []);

    /// <summary>Whether the role has had a primary. Otherwise the record only carries a forced choice.</summary>
    public bool HasClaim() => Epoch != Epoch.None;

    /// <summary>Returns the record in which a copy is to be cloned again.</summary>
    /// <param name="unclaimedTimeline">The timeline that it began without a claim, if it did.</param>
    public ReplicationRecord Discard(DataCopy copy, int? unclaimedTimeline) =>
        this with
        {
            Discarded = [.. Discarded.Where(other => other.Node != copy.Node), copy],
            Unclaimed = unclaimedTimeline is { } timeline
                ? [.. Unclaimed.Where(other => other.Copy.Node != copy.Node), new(copy, timeline)]
                : Unclaimed,
        };

    public bool WasPromotedByHand(DataCopy copy) => Unclaimed.Any(one => one.Copy == copy);
}

/// <summary>A timeline that a standby began because someone promoted it by hand.</summary>
public sealed record UnclaimedTimeline(DataCopy Copy, int Timeline);

/// <summary>A primary's clean shutdown.</summary>
/// <param name="Position">The position of its shutdown checkpoint.</param>
/// <param name="Holders">The standbys that have flushed that record.</param>
public sealed record CleanStop(WalPosition Position, ImmutableArray<DataCopy> Holders);

/// <summary>Why a copy was allowed to become the primary.</summary>
public enum PromotionKind
{
    /// <summary>It is the first primary.</summary>
    Initial,

    /// <summary>It was the primary before.</summary>
    Restart,

    /// <summary>It holds the former primary's shutdown record.</summary>
    Switchover,

    /// <summary>It was a synchronous standby.</summary>
    Failover,

    /// <summary>It was an asynchronous standby within the maximum lag.</summary>
    AsynchronousFailover,

    /// <summary>An administrator accepted the loss.</summary>
    Forced,

    /// <summary>The record was absent or stale, and no member had more WAL.</summary>
    Recovery,
}

/// <summary>One change of primary.</summary>
/// <param name="Fork">The end of the new primary's WAL before the promotion.</param>
/// <param name="Timeline">The timeline that the promotion began.</param>
/// <param name="LostBytes">The WAL that the former primary last reported beyond the fork; 0 for a lossless kind.</param>
public sealed record Promotion(
    PromotionKind Kind,
    NodeName? From,
    NodeName To,
    DateTimeOffset At,
    WalPosition Fork,
    int Timeline,
    long LostBytes
);
