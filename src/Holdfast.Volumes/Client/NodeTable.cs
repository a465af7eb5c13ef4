using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>The files that the kernel knows, at about 50 bytes each. A node ID is an index into one list.</summary>
internal sealed class NodeTable : IEqualityComparer<int>, IAlternateEqualityComparer<FileId, int>
{
    private readonly Lock _lock = new();
    private readonly List<(FileId File, ulong Lookups)> _nodes = [default, default]; // No node, and the root.
    private readonly Stack<int> _free = [];
    private readonly HashSet<int>.AlternateLookup<FileId> _byFile;

    public NodeTable() => _byFile = new HashSet<int>(this).GetAlternateLookup<FileId>();

    public FileId this[ulong node]
    {
        get
        {
            lock (_lock)
                return _nodes[(int)node].File;
        }
    }

    /// <summary>Counts one lookup, and returns the node ID.</summary>
    public ulong Add(FileId file)
    {
        lock (_lock)
        {
            _byFile.Add(file);
            _byFile.TryGetValue(file, out var node);
            CollectionsMarshal.AsSpan(_nodes)[node].Lookups++;
            return (ulong)node;
        }
    }

    public void Forget(ulong node, ulong lookups)
    {
        lock (_lock)
        {
            if (
                node == FuseFileSystem.RootNode
                || (CollectionsMarshal.AsSpan(_nodes)[(int)node].Lookups -= lookups) > 0
            )
                return;
            _byFile.Set.Remove((int)node);
            _free.Push((int)node);
        }
    }

    bool IEqualityComparer<int>.Equals(int x, int y) => x == y;

    int IEqualityComparer<int>.GetHashCode(int obj) => (int)_nodes[obj].File.Signature;

    bool IAlternateEqualityComparer<FileId, int>.Equals(FileId alternate, int other) => _nodes[other].File == alternate;

    int IAlternateEqualityComparer<FileId, int>.GetHashCode(FileId alternate) => (int)alternate.Signature;

    int IAlternateEqualityComparer<FileId, int>.Create(FileId alternate)
    {
        if (!_free.TryPop(out var node))
        {
            node = _nodes.Count;
            _nodes.Add(default);
        }

        _nodes[node] = (alternate, 0);
        return node;
    }
}
