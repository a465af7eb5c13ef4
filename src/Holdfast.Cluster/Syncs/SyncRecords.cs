using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Syncs;

/// <summary>The latest session of a sync, and what outlives it: key <c>sync-sessions/{sync}</c>.</summary>
public sealed record SessionRecord
{
    public required NodeName Node { get; init; }

    /// <summary>Gets the epoch of the job's placement in which the worker ran.</summary>
    public required Epoch Placement { get; init; }

    /// <summary>Gets the epoch that the worker presents to the endpoints.</summary>
    public required long Epoch { get; init; }

    /// <summary>Gets whether the worker was still running at its last report.</summary>
    public required bool Listening { get; init; }

    /// <summary>Gets the last report, with the conflicts and the held change of earlier workers merged in.</summary>
    public required SessionReport Report { get; init; }

    /// <summary>Gets since when the report has had its phase.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>Gets the counts of all earlier workers.</summary>
    public SyncCounters Earlier { get; init; } = new();

    public BrakeDecision? Decision { get; init; }

    public SyncCounters Totals() => Earlier.Plus(Report.Counters);
}

/// <summary>The worker of an endpoint: key <c>sync-endpoints/{sync}.{endpoint}</c>.</summary>
/// <param name="Incarnation">That of the node's lease.</param>
/// <param name="SpecDigest">Identifies the configuration that the worker was started with.</param>
/// <param name="Fingerprint">That of its certificate; null if it is not running.</param>
/// <param name="Epoch">The highest session epoch that its tree has stored.</param>
public sealed record EndpointRecord(
    NodeName Node,
    long Incarnation,
    string SpecDigest,
    string? Fingerprint = null,
    long Epoch = 0,
    string? Problem = null,
    string? Detection = null,
    string? LockProblem = null
);

/// <summary>A test or preview in progress, which has workers of its own: key <c>sync-trials/{id}</c>.</summary>
/// <param name="SessionNode">Where its session runs.</param>
/// <param name="Requester">The node that waits for the result. The trial ends with this incarnation of it.</param>
public sealed record TrialRecord(
    RoleName Sync,
    SyncSpec Spec,
    NodeName SessionNode,
    NodeName Requester,
    long Incarnation
);
