using System.Collections.Concurrent;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Selecting;

/// <summary>
/// Records which of several sources supplies each path of their common destination. They run in order, and the first
/// that has a path supplies it, as in rsync.
/// </summary>
public sealed class SourceClaims
{
    private readonly ConcurrentDictionary<SyncPath, SourceClaims> _owners;

    public SourceClaims() => _owners = [];

    private SourceClaims(SourceClaims previous) => _owners = previous._owners;

    /// <summary>Gets a new ID in each run, so that the session compares and claims unchanged paths too.</summary>
    internal Guid Id { get; } = Guid.NewGuid();

    public SourceClaims ForNextSource() => new(this);

    internal bool TryClaim(SyncPath path) => _owners.GetOrAdd(path, this) == this;
}
