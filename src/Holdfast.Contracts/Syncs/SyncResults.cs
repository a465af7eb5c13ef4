using Holdfast.Cluster.Syncs;

namespace Holdfast.Contracts.Syncs;

// Paths are display strings, relative to the endpoint. A list is cut at its limit, and Total counts all items.

public sealed record SyncTestResult(bool Passed, IReadOnlyList<SyncEndpointTest> Endpoints);

public sealed record SyncEndpointTest(string Endpoint, string? Node, IReadOnlyList<SyncCheck> Checks);

/// <param name="Name">What was checked: reachability, identity or permissions.</param>
public sealed record SyncCheck(string Name, bool Passed, string Message);

/// <param name="Counts">The number of changes for each action.</param>
/// <param name="Bytes">The size of the files to transfer.</param>
/// <param name="Held">What the brake would hold.</param>
public sealed record SyncPreview(
    long Total,
    IReadOnlyDictionary<string, long> Counts,
    long Bytes,
    IReadOnlyList<SyncPlannedChange> Changes,
    IReadOnlyList<SyncFailureInfo> Failures,
    HeldChange? Held = null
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

public sealed record SyncVersionList(long Total, IReadOnlyList<SyncVersionInfo> Versions);

/// <param name="Time">When it was replaced or deleted.</param>
/// <param name="Reason">Why it was kept, such as deleted or overwritten.</param>
public sealed record SyncVersionInfo(string Path, DateTimeOffset Time, long Size, string Reason);

/// <param name="Total">The number of files that were restored, or that a dry run would restore.</param>
public sealed record SyncUndoResult(
    long Total,
    IReadOnlyList<SyncVersionInfo> Restored,
    IReadOnlyList<SyncFailureInfo> Failures,
    bool DryRun
);
