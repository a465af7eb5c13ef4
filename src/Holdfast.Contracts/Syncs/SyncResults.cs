using Holdfast.Cluster.Syncs;

namespace Holdfast.Contracts.Syncs;

// Paths are display strings, relative to the endpoint. A list is cut at its limit, and Total counts all items.

public sealed record SyncTestResult(bool Passed, IReadOnlyList<SyncEndpointTest> Endpoints)
{
    public static SyncTestResult Of(IReadOnlyList<SyncEndpointTest> endpoints) =>
        new(endpoints.All(test => test.Checks.All(check => check.Passed)), endpoints);
}

public sealed record SyncEndpointTest(string Endpoint, string? Node, IReadOnlyList<SyncCheck> Checks);

/// <param name="Name">One of reachability, identity, permissions, state, locking, data, cycle or warning.</param>
public sealed record SyncCheck(string Name, bool Passed, string Message)
{
    /// <summary>The check that the account can open the endpoint's index. An apply is refused if it fails.</summary>
    public const string State = "state";

    /// <summary>The check that the brake would not hold the next run.</summary>
    public const string Data = "data";
}

/// <param name="Counts">The number of changes for each action.</param>
/// <param name="Bytes">The size of the files to transfer.</param>
/// <param name="Held">What the brake would hold.</param>
/// <param name="FailedPaths">The number of paths that are known to fail.</param>
/// <param name="Warnings">The number of warnings.</param>
public sealed record SyncPreview(
    long Total,
    IReadOnlyDictionary<string, long> Counts,
    long Bytes,
    IReadOnlyList<SyncPlannedChange> Changes,
    IReadOnlyList<SyncFailureInfo> Failures,
    HeldChange? Held = null,
    long FailedPaths = 0,
    long Warnings = 0
);

/// <param name="Action">Such as create, update, rename, delete or conflict.</param>
/// <param name="Endpoint">The endpoint that would change.</param>
/// <param name="From">The previous path of a rename.</param>
public sealed record SyncPlannedChange(string Action, string Endpoint, string Path, long Bytes, string? From = null);

public sealed record SyncConflictList(long Total, IReadOnlyList<SyncConflictInfo> Conflicts);

public sealed record SyncLockList(long Total, IReadOnlyList<SyncLockInfo> Locks);

/// <param name="Endpoint">Where the file is open for writing.</param>
/// <param name="Holder">The process or account that opened it, if that is known.</param>
public sealed record SyncLockInfo(string Path, string Endpoint, DateTimeOffset Since, string? Holder = null);

/// <param name="Failures">Why versions are missing from the list.</param>
public sealed record SyncVersionList(
    long Total,
    IReadOnlyList<SyncVersionInfo> Versions,
    IReadOnlyList<SyncFailureInfo> Failures
);

/// <param name="Time">When it was replaced or deleted.</param>
/// <param name="Reason">Why it was kept, such as deleted or overwritten.</param>
public sealed record SyncVersionInfo(string Path, DateTimeOffset Time, long Size, string Reason);

/// <param name="Total">The number of files that were restored, or that a dry run would restore.</param>
/// <param name="Failures">Errors, then warnings. The undo is complete only if there is no error.</param>
/// <param name="Failed">The number of files that could not be restored.</param>
public sealed record SyncUndoResult(
    long Total,
    IReadOnlyList<SyncVersionInfo> Restored,
    IReadOnlyList<SyncFailureInfo> Failures,
    bool DryRun,
    long Failed = 0
);
