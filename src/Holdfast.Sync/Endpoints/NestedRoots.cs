using System.Collections.Concurrent;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// The directories in a tree that have state of the same sync. Most are copies. One whose index is open is the root of
/// a peer, which may reach it through a share.
/// </summary>
internal sealed class NestedRoots(TreeRoot root, string syncId)
{
    private readonly ConcurrentDictionary<SyncPath, bool> _found = [];

    /// <summary>Checks a directory that has a <c>.holdfast</c>, and remembers it: the peer may open it later.</summary>
    public void Add(SyncPath path)
    {
        _found[path] = true;
        Check(path);
    }

    /// <exception cref="HoldfastException">One of them is in use.</exception>
    public void Check()
    {
        foreach (var (path, _) in _found)
            Check(path);
    }

    private void Check(SyncPath path)
    {
        var tree = path.ToText();
        if (!StateDirectory.ExistsIn(root.Directory, syncId, tree))
            _found.TryRemove(path, out _);
        else if (StateDirectory.IsOpenIn(root.Directory, syncId, tree))
            throw SyncErrors.Overlap(root.Name, $"{root.Name}/{path}");
    }
}
