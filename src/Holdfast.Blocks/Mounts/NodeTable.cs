using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;

namespace Holdfast.Blocks.Mounts;

/// <summary>The nodes that the kernel knows, with their lookup counts. IDs are never reused. Thread safe.</summary>
internal sealed class NodeTable(MountNode root)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, (MountNode Node, ulong Lookups)> _nodes = [];
    private readonly Dictionary<UInt128, ulong> _ids = [];
    private ulong _lastId = FuseFileSystem.RootNode;

    public MountNode this[ulong id]
    {
        get
        {
            lock (_lock)
                return id == FuseFileSystem.RootNode ? root : _nodes[id].Node;
        }
    }

    /// <summary>Counts a lookup and returns the node's ID.</summary>
    public ulong Remember(MountNode node)
    {
        lock (_lock)
        {
            ref var id = ref CollectionsMarshal.GetValueRefOrAddDefault(_ids, node.Key, out var isKnown);
            if (!isKnown)
                _nodes.Add(id = ++_lastId, (node, 0));
            CollectionsMarshal.GetValueRefOrNullRef(_nodes, id).Lookups++;
            return id;
        }
    }

    public void Forget(ulong id, ulong lookups)
    {
        lock (_lock)
        {
            if (!_nodes.TryGetValue(id, out var entry))
                return;
            if (entry.Lookups > lookups)
            {
                _nodes[id] = (entry.Node, entry.Lookups - lookups);
                return;
            }

            _nodes.Remove(id);
            _ids.Remove(entry.Node.Key);
        }
    }
}
