using Holdfast.Cluster;

namespace Holdfast.Store;

/// <summary>The store cannot be asked now: no quorum, no connection, or no answer in time.</summary>
public sealed class StoreUnavailableException(string message, Exception? inner = null)
    : HoldfastException(ErrorKind.Unavailable, StableCode, message, "Bring a node or the witness back online; 'holdfast cluster status' shows which are down.", inner)
{
    /// <summary>By this code it is known when another node answers with it.</summary>
    public const string StableCode = "store.unavailable";
}

/// <summary>A watch asked for revisions that the store no longer keeps.</summary>
public sealed class StoreCompactedException(long compactRevision)
    : HoldfastException(ErrorKind.Conflict, "store.compacted", $"Revisions up to {compactRevision} have been compacted.", "Read the current state and watch from its revision.")
{
    /// <summary>Gets the oldest revision still kept.</summary>
    public long CompactRevision { get; } = compactRevision;
}

/// <summary>A record of the store is not what it has to be: it was changed by hand, or damaged.</summary>
/// <param name="key">Its key.</param>
/// <param name="revision">The revision that made it so.</param>
/// <param name="inner">What is wrong with it.</param>
public sealed class UnreadableRecordException(string key, long revision, Exception inner)
    : HoldfastException(ErrorKind.Conflict, "store.unreadable", $"The record {key} in the store cannot be read: {inner.Message}", "Run 'holdfast doctor' for repair steps.", inner)
{
    /// <summary>Gets the revision that made it so.</summary>
    public long Revision { get; } = revision;
}
