using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>The files that the kernel knows, at about 53 bytes each. A node ID is the index of its entry.</summary>
/// <remarks>It is a chained hash table that grows by pages. A dictionary would briefly need thrice the memory.</remarks>
internal sealed class NodeTable
{
    private const int PageSize = 4096;
    private const int None = 0;
    private const int FirstNode = (int)FuseFileSystem.RootNode + 1;

    private readonly Lock _lock = new();
    private readonly List<Entry[]> _pages = [new Entry[PageSize]];
    private readonly Dictionary<ulong, FuseAttributes> _directories = [];
    private int[] _buckets = new int[PageSize];
    private int _end = FirstNode;
    private int _free = None;

    public FileId this[ulong node]
    {
        get
        {
            lock (_lock)
                return At((int)node).File;
        }
    }

    /// <summary>Returns a file's node ID, or null if the kernel has not been told of it.</summary>
    public ulong? Find(FileId file)
    {
        lock (_lock)
        {
            return file == default ? FuseFileSystem.RootNode
                : LinkTo(file) is not None and var node ? (ulong)node
                : null;
        }
    }

    /// <summary>Counts one lookup, and returns the node ID.</summary>
    public ulong Add(FileId file, in FuseAttributes attributes = default)
    {
        lock (_lock)
        {
            var node = LinkTo(file);
            if (node == None)
            {
                Insert(node = Allocate(), file);
                (At(node).Size, At(node).Permissions) = (attributes.Size, PermissionsOf(attributes));
            }

            At(node).Size = Math.Min(At(node).Size, attributes.Size);
            At(node).Lookups++;
            NoteAttributes((ulong)node, attributes);
            return (ulong)node;
        }
    }

    /// <summary>Counts one lookup of a file that has a node ID, and returns that.</summary>
    public ulong? Hold(FileId file)
    {
        lock (_lock)
        {
            var node = Find(file);
            if (node is not null)
                At((int)node).Lookups++;
            return node;
        }
    }

    /// <summary>Keeps the attributes of a directory, because the server has none once it is deleted.</summary>
    public void NoteAttributes(ulong node, in FuseAttributes attributes)
    {
        if (!attributes.IsDirectory)
            return;
        lock (_lock)
            _directories[node] = attributes;
    }

    /// <summary>Returns the last attributes of a directory, and null for any other file.</summary>
    public FuseAttributes? FindDirectory(ulong node)
    {
        lock (_lock)
            return _directories.TryGetValue(node, out var attributes) ? attributes : null;
    }

    public bool MayBeSmallerThan(ulong node, long size)
    {
        lock (_lock)
            return At((int)node).Size < size;
    }

    /// <summary>Tells whether the kernel may have a smaller size than this, but has these permissions.</summary>
    public bool HasOnlyGrown(ulong node, in FuseAttributes attributes)
    {
        lock (_lock)
        {
            ref var entry = ref At((int)node);
            var hasOnlyGrown = attributes.Size > entry.Size && entry.Permissions == PermissionsOf(attributes);
            (entry.Size, entry.Permissions) = (Math.Min(entry.Size, attributes.Size), PermissionsOf(attributes));
            return hasOnlyGrown;
        }
    }

    /// <summary>Notes a size that the kernel is sure to have, or at least.</summary>
    public void NoteSize(ulong node, long size, bool atLeast)
    {
        lock (_lock)
            At((int)node).Size = atLeast ? Math.Max(size, At((int)node).Size) : size;
    }

    /// <summary>Takes lookups back, and returns the file if none is left.</summary>
    public FileId? Forget(ulong node, ulong lookups)
    {
        lock (_lock)
        {
            ref var entry = ref At((int)node);
            if (node == FuseFileSystem.RootNode || (entry.Lookups -= lookups) > 0)
                return null;
            _directories.Remove(node);
            LinkTo(entry.File) = entry.Next;
            (entry.Next, _free) = (_free, (int)node);
            return entry.File;
        }
    }

    private static int PermissionsOf(in FuseAttributes file) => HashCode.Combine(file.Mode, file.User, file.Group);

    private ref Entry At(int node) => ref _pages[node / PageSize][node % PageSize];

    /// <summary>Returns the link that leads to a file's entry, or else the end of its chain.</summary>
    private ref int LinkTo(FileId file)
    {
        ref var link = ref _buckets[file.Signature % (ulong)_buckets.Length];
        while (link != None && At(link).File != file)
            link = ref At(link).Next;
        return ref link;
    }

    private void Insert(int node, FileId file)
    {
        (At(node).File, At(node).Next) = (file, None);
        LinkTo(file) = node;
    }

    private int Allocate()
    {
        if (_free is not None and var reused)
        {
            _free = At(reused).Next;
            return reused;
        }

        if (_end % PageSize == 0)
            _pages.Add(new Entry[PageSize]);
        if (_end == _buckets.Length)
        {
            // No entry is free, so all of them belong in the new chains.
            _buckets = new int[2 * _end];
            for (var node = FirstNode; node < _end; node++)
                Insert(node, At(node).File);
        }

        return _end++;
    }

    private struct Entry
    {
        public FileId File;
        public ulong Lookups;

        /// <summary>The kernel's size of the file is at least this.</summary>
        public long Size;
        public int Permissions;

        /// <summary>The next node in its chain, or in the list of free nodes.</summary>
        public int Next;
    }
}
