namespace Holdfast.Sync.Model;

/// <summary>How a session uses an endpoint.</summary>
public sealed record OpenRequest
{
    /// <summary>Gets the name of the index's directory. The endpoint validates it as a file name.</summary>
    public required string SyncId { get; init; }

    /// <summary>
    /// Gets the session's epoch. The endpoint stores it durably, and from then on refuses to open for, or to change
    /// anything for, a connection with a lower one (<see cref="SyncErrors.StaleEpoch"/>). 0 outside a cluster.
    /// </summary>
    public long Epoch { get; init; }

    /// <summary>Gets whether the session changes files here. The source of a one-way sync may be read-only.</summary>
    public bool Writable { get; init; }

    /// <summary>Gets whether a file whose group cannot be set loses that group's permissions, so that no other gets them.</summary>
    public bool NarrowsLostGroups { get; init; }

    /// <summary>Gets whether a missing root is created. Its parent must exist. A dry run treats it as empty.</summary>
    public bool CreateRoot { get; init; }

    /// <summary>Gets the owner, mode and attributes of a root that is created. Without them, it is private.</summary>
    public EntryMetadata? RootMetadata { get; init; }

    /// <summary>Gets whether nothing may be written in the tree, not even the index or the epoch.</summary>
    public bool DryRun { get; init; }

    /// <summary>Gets whether the endpoint must keep its index current by itself. A resident one always does.</summary>
    public bool Watch { get; init; }
}

/// <summary>The index that an endpoint opened. It stays the same while the connection lasts.</summary>
/// <param name="FilterId">Changes whenever the filters do, which makes the session compare every path again.</param>
public sealed record ReplicaInfo(ReplicaId Replica, string FilterId)
{
    /// <summary>Gets why the stored index is not used.</summary>
    public SyncProblem? Warning { get; init; }
}

/// <summary>A summary of an index, available in constant time.</summary>
/// <param name="Sequence">The highest committed sequence number.</param>
/// <param name="Files">The number of existing files and symlinks.</param>
public readonly record struct IndexState(long Sequence, long Files);
