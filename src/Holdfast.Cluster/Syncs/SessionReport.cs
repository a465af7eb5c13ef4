namespace Holdfast.Cluster.Syncs;

/// <summary>What a running session is doing.</summary>
public enum SessionPhase
{
    Connecting,
    Scanning,
    Syncing,
    Idle,
    Waiting,
    Held,
}

/// <summary>The state of a session's worker. Paths in it are display strings.</summary>
public sealed record SessionReport
{
    /// <summary>Gets the fingerprint of the worker's certificate, which also identifies this process.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>Gets the TCP port on which it accepts the endpoints.</summary>
    public required int Port { get; init; }

    public SessionPhase Phase { get; init; }

    /// <summary>Gets why it waits.</summary>
    public string? Reason { get; init; }

    public IReadOnlyList<EndpointProgress> Endpoints
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the counts since this process started. The agent adds those of earlier ones.</summary>
    public SyncCounters Counters
    {
        get;
        init => field = value ?? new();
    } = new();

    /// <summary>Gets the latest conflicts. The agent merges them with those of earlier processes.</summary>
    public IReadOnlyList<SyncConflictInfo> Conflicts
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the number of paths that currently fail.</summary>
    public long FailedPaths { get; init; }

    public IReadOnlyList<SyncFailureInfo> Failures
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets what the brake holds. The agent keeps it until another replaces it or it is released.</summary>
    public HeldChange? Held { get; init; }

    /// <summary>Gets the ID of a held change that was applied, was reverted or is no longer planned.</summary>
    public string? Released { get; init; }
}

/// <param name="Reason">Why it is not connected.</param>
/// <param name="Backlog">The number of changes that have not arrived there.</param>
/// <param name="BehindSince">Since when it has had a backlog or been disconnected; null if it is up to date.</param>
public sealed record EndpointProgress(
    string Name,
    bool Connected,
    string? Reason = null,
    long Files = 0,
    long Backlog = 0,
    long BacklogBytes = 0,
    DateTimeOffset? BehindSince = null
);

/// <param name="Changes">The number of files and directories that were created, updated, renamed or deleted.</param>
/// <param name="BytesSaved">What renames, deltas, holes and compression kept off the network.</param>
public sealed record SyncCounters(long Changes = 0, long BytesTransferred = 0, long BytesSaved = 0, long Conflicts = 0)
{
    public SyncCounters Plus(SyncCounters other) =>
        new(
            Changes + other.Changes,
            BytesTransferred + other.BytesTransferred,
            BytesSaved + other.BytesSaved,
            Conflicts + other.Conflicts
        );
}

/// <summary>A conflict. The version that <paramref name="Endpoint"/> had is now <paramref name="Copy"/>.</summary>
public sealed record SyncConflictInfo(string Path, string Copy, string Endpoint, DateTimeOffset Time);

public sealed record SyncFailureInfo(
    string Path,
    string Endpoint,
    string Code,
    string Message,
    DateTimeOffset Time,
    bool IsWarning = false
);

/// <summary>Changes that the brake holds until an administrator confirms or rejects them.</summary>
/// <param name="Message">One sentence that says what would happen, and where.</param>
/// <param name="Source">The endpoint that the changes come from.</param>
/// <param name="Paths">Some of the affected paths.</param>
/// <param name="CanReject">False for a replaced root, and for a change of owners.</param>
public sealed record HeldChange(
    string Id,
    string Message,
    string Source,
    long Deletions,
    long Overwrites,
    IReadOnlyList<string> Paths,
    DateTimeOffset Since,
    bool CanReject = true
)
{
    /// <summary>Gets how to keep owners and top folders as they are, instead of confirming.</summary>
    [Upgrades.SinceFormat(SyncSpec.NamesFormat)]
    public string? Alternative { get; init; }

    /// <summary>How to end the hold, without a final period.</summary>
    public string NextStep(string sync) =>
        CanReject ? $"Run 'holdfast sync confirm {sync}' or 'holdfast sync reject {sync}'"
        : Alternative is not null ? $"{Alternative} Otherwise run 'holdfast sync confirm {sync}'"
        : $"Mount the right disk or correct the path, or run 'holdfast sync confirm {sync}'";
}

/// <summary>An administrator's answer to the <see cref="HeldChange"/> with this ID.</summary>
public sealed record BrakeDecision(string Id, bool Confirmed);
