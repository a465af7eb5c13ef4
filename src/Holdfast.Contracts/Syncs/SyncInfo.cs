using System.Text.Json.Serialization;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Syncs;

[JsonConverter(typeof(CamelCaseEnum<SyncCondition>))]
public enum SyncCondition
{
    /// <summary>A monitor is up to date, or a scheduled sync is between runs.</summary>
    Idle,
    Scanning,
    Syncing,

    /// <summary>The session has no node, is starting, or lacks an endpoint. It resumes by itself.</summary>
    Waiting,

    /// <summary>It was paused or disabled, or is outside its window.</summary>
    Paused,

    /// <summary>The brake holds changes for confirmation.</summary>
    Held,

    /// <summary>The last run failed, and the next has not started.</summary>
    Failed,
}

/// <param name="Format">The cluster's record format. Syncs need 2.</param>
public sealed record SyncList(IReadOnlyList<SyncInfo> Syncs, int Format);

/// <param name="Declaration">Its <c>kind: Sync</c> document.</param>
/// <param name="Runs">Its latest runs, newest first.</param>
public sealed record SyncDetail(SyncInfo Sync, string Declaration, IReadOnlyList<RunInfo> Runs);

/// <summary>A sync. While it is busy, the figures are up to 2 seconds old.</summary>
public sealed record SyncInfo
{
    public required string Name { get; init; }

    /// <summary>Gets mirror, copy, newer-only or multi-way.</summary>
    public required string Rule { get; init; }

    /// <summary>Gets <c>monitor</c> or the schedule.</summary>
    public required string Schedule { get; init; }

    public required SyncCondition State { get; init; }

    /// <summary>Gets why it is in that state.</summary>
    public required string Reason { get; init; }

    /// <summary>Gets since when it has been waiting, held, paused or failed, if that is known.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>Gets the node that owns the session.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the epoch of the latest session, as a decimal number.</summary>
    public string? Epoch { get; init; }

    /// <summary>Gets whether a user paused it.</summary>
    public bool IsPaused { get; init; }

    public bool Locking { get; init; }

    public DateTimeOffset? NextRun { get; init; }

    public RunInfo? LastRun { get; init; }

    /// <summary>Gets the largest lag of its endpoints.</summary>
    public double LagSeconds { get; init; }

    public long Backlog { get; init; }

    public long BacklogBytes { get; init; }

    /// <summary>Gets the counts since the sync was created.</summary>
    public required SyncCounters Totals { get; init; }

    public DateTimeOffset? LastConflict { get; init; }

    /// <summary>Gets the number of paths that currently fail.</summary>
    public long FailedPaths { get; init; }

    /// <summary>Gets the first failures and warnings.</summary>
    public required IReadOnlyList<SyncFailureInfo> Failures { get; init; }

    public HeldChange? Held { get; init; }

    public required IReadOnlyList<SyncEndpointInfo> Endpoints { get; init; }
}

/// <summary>One endpoint of a sync.</summary>
public sealed record SyncEndpointInfo
{
    public required string Name { get; init; }

    /// <summary>Gets node, client or role.</summary>
    public required string Kind { get; init; }

    public required string Path { get; init; }

    public string? Role { get; init; }

    /// <summary>Gets the machine that it is on; null if its role has no owner.</summary>
    public string? Node { get; init; }

    public required string User { get; init; }

    /// <summary>Gets whether it is the source of a one-way rule.</summary>
    public bool IsSource { get; init; }

    /// <summary>Gets whether its worker is ready for a session.</summary>
    public bool Available { get; init; }

    /// <summary>Gets whether a running session is connected to it.</summary>
    public bool Connected { get; init; }

    /// <summary>Gets why it is unavailable, or not connected to a running session.</summary>
    public string? Reason { get; init; }

    public long Files { get; init; }

    public double LagSeconds { get; init; }

    public long Backlog { get; init; }

    public long BacklogBytes { get; init; }

    /// <summary>Gets how it detects changes: fanotify, inotify or polling.</summary>
    public string? Detection { get; init; }
}
