using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Cluster.Replication;

/// <summary>Whether a commit waits for standbys.</summary>
public enum ReplicationMode
{
    Synchronous,
    Asynchronous,
}

/// <summary>What a synchronous primary does with writes when no standby is left.</summary>
public enum StandbyLossPolicy
{
    /// <summary>Commits wait until a standby returns.</summary>
    Block,

    /// <summary>The primary commits alone, and there is no automatic failover until a standby has caught up.</summary>
    Continue,
}

/// <summary>What the planner knows about a replicated role. It is derived from the role's database resource.</summary>
public sealed record ReplicationSpec
{
    public const long DefaultMaxLagBytes = 16 << 20;

    /// <summary>The record format that members' options, resumed primaries, rotations and major upgrades need.</summary>
    public const int OperationsFormat = 3;

    /// <summary>Gets the resource that runs on every member.</summary>
    public required ResourceName Resource { get; init; }

    public ReplicationMode Mode { get; init; }

    public StandbyLossPolicy OnStandbyLoss { get; init; }

    /// <summary>Gets how many standbys confirm each commit while that many are available.</summary>
    public int SynchronousStandbys { get; init; } = 1;

    /// <summary>Gets the most lag that a standby may have for a switchover or an asynchronous failover.</summary>
    public long MaxLagBytes { get; init; } = DefaultMaxLagBytes;

    /// <summary>Gets the node whose existing database becomes the first primary.</summary>
    public NodeName? Adopt { get; init; }

    /// <summary>Gets whether the first primary is restored from a vault.</summary>
    public bool IsRestored { get; init; }

    [SinceFormat(OperationsFormat)]
    public ImmutableArray<NodeName> NeverPromote { get; init; } = [];

    [SinceFormat(OperationsFormat)]
    public ImmutableArray<NodeName> NeverSynchronous { get; init; } = [];

    /// <summary>Gets the members that apply WAL with a delay.</summary>
    [SinceFormat(OperationsFormat)]
    public ImmutableArray<NodeName> Delayed { get; init; } = [];

    internal bool BlocksWithoutStandby =>
        Mode == ReplicationMode.Synchronous && OnStandbyLoss == StandbyLossPolicy.Block;

    /// <summary>Why only force promotes a member, as the end of a sentence; null for an ordinary member.</summary>
    public string? WhyNeverPromoted(NodeName node) =>
        Delayed.Contains(node) ? "is a delayed standby"
        : NeverPromote.Contains(node) ? "is listed in never-promote"
        : null;

    /// <summary>Whether commits may wait for a member. One that cannot be promoted would protect nothing.</summary>
    public bool MayBeSynchronous(NodeName node) => WhyNeverPromoted(node) is null && !NeverSynchronous.Contains(node);

    public bool Equals(ReplicationSpec? other) =>
        other is not null
        && (Resource, Mode, OnStandbyLoss, SynchronousStandbys, MaxLagBytes, Adopt, IsRestored)
            == (
                other.Resource,
                other.Mode,
                other.OnStandbyLoss,
                other.SynchronousStandbys,
                other.MaxLagBytes,
                other.Adopt,
                other.IsRestored
            )
        && NeverPromote.SequenceEqual(other.NeverPromote)
        && NeverSynchronous.SequenceEqual(other.NeverSynchronous)
        && Delayed.SequenceEqual(other.Delayed);

    public override int GetHashCode() => HashCode.Combine(Resource, Mode, MaxLagBytes);

    internal string DescribeExcess(long lag) =>
        $"is {ByteSize.Describe(lag)} behind, more than max-lag ({ByteSize.Describe(MaxLagBytes)})";
}
