using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

public enum SyncState
{
    Connecting,

    Scanning,

    Syncing,

    /// <summary>Nothing is left to do, except to retry the failed paths.</summary>
    Idle,

    /// <summary>An endpoint is unreachable or full. The others continue.</summary>
    Waiting,

    /// <summary>The brake holds a plan.</summary>
    Paused,
}

/// <summary>A snapshot of a session. Counts start with the session, and lists hold the latest 100 items.</summary>
public sealed record SyncStatus
{
    public const int MaxListed = 100;

    public required SyncState State { get; init; }

    /// <summary>Gets why the session is waiting or paused.</summary>
    public string? WaitReason { get; init; }

    public SyncHold? Hold { get; init; }

    public required IReadOnlyList<EndpointStatus> Endpoints { get; init; }

    /// <summary>Gets the applied actions.</summary>
    public required SyncTotals Totals { get; init; }

    /// <summary>Gets the bytes of content and signatures that were relayed, after deltas and compression.</summary>
    public long BytesTransferred { get; init; }

    /// <summary>Gets the file bytes handled so far, also of unfinished files. With the backlog, it gives progress.</summary>
    public long BytesProcessed { get; init; }

    /// <summary>Gets the bytes that renames, local copies, deltas, holes and compression kept off the network.</summary>
    public long BytesSaved => Math.Max(0, BytesProcessed - BytesTransferred);

    public required IReadOnlyList<SyncConflict> Conflicts { get; init; }

    /// <summary>Gets the number of paths that currently fail. A run is complete only if it is 0.</summary>
    public long FailedPaths { get; init; }

    /// <summary>Gets the number of warnings so far.</summary>
    public long Warnings { get; init; }

    /// <summary>Gets the first current failures, followed by recent warnings.</summary>
    public required IReadOnlyList<SyncFailure> Failures { get; init; }
}

/// <summary>One endpoint's part of a <see cref="SyncStatus"/>.</summary>
public sealed record EndpointStatus
{
    public required string Name { get; init; }

    public required bool Connected { get; init; }

    /// <summary>Gets why it is not connected.</summary>
    public string? WaitReason { get; init; }

    /// <summary>Gets its description from the latest connection.</summary>
    public EndpointDescription? Description { get; init; }

    public long Files { get; init; }

    /// <summary>Gets the number of planned changes that have not arrived here.</summary>
    public long Backlog { get; init; }

    public long BacklogBytes { get; init; }

    /// <summary>Gets for how long it has been behind or disconnected; zero when it is up to date.</summary>
    public TimeSpan Lag { get; init; }
}

/// <summary>A conflict. The version that <paramref name="Endpoint"/> had is now <paramref name="ConflictCopy"/>.</summary>
public sealed record SyncConflict(SyncPath Path, SyncPath ConflictCopy, string Endpoint, DateTimeOffset Time);

/// <summary>A path that could not be synced.</summary>
/// <param name="IsWarning">Whether it is only reported: it is not retried and does not make a run incomplete.</param>
public sealed record SyncFailure(
    SyncPath Path,
    string Endpoint,
    string Code,
    string Message,
    DateTimeOffset Time,
    bool IsWarning = false
);
