using System.Globalization;
using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Hydration;

/// <summary>An inode that the kernel knows.</summary>
/// <param name="FileHandle">What reopens it; null if <paramref name="Held"/> keeps it open instead.</param>
internal sealed record BackingNode(ulong Id, string Key, byte[]? FileHandle, BackingHandle? Held, PendingFile? Pending)
{
    private long _changes;
    private long _syncedChanges;

    public ulong Lookups { get; set; }

    public List<BackingHandle> OpenFiles { get; } = [];

    public bool HasUnsyncedChanges => Volatile.Read(ref _changes) != Volatile.Read(ref _syncedChanges);

    /// <summary>Call it after the change, so that a concurrent sync cannot count as covering it.</summary>
    public void NoteChange() => Interlocked.Increment(ref _changes);

    public void Sync(BackingHandle file, bool dataOnly)
    {
        var changes = Volatile.Read(ref _changes);
        file.Sync(dataOnly);
        Volatile.Write(ref _syncedChanges, changes);
    }
}

/// <summary>The inodes and open files of one mount. Thread safe.</summary>
/// <remarks>
/// The kernel caches more inodes than a process can have descriptors, so they are reopened by file handle. Where the
/// file system or a container does not allow that, each holds a descriptor.
/// </remarks>
internal sealed unsafe class BackingNodes : IDisposable
{
    private const int HandleHeaderBytes = 8;
    private const int MaxHandleBytes = 128;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, BackingNode> _byId = [];
    private readonly Dictionary<string, BackingNode> _byKey = [];
    private readonly Dictionary<ulong, (BackingNode Node, BackingHandle File)> _open = [];
    private readonly PendingFiles _pending;
    private readonly BackingHandle _root;
    private readonly bool _hasFileHandles;
    private ulong _lastId = FuseFileSystem.RootNode;

    public BackingNodes(string directory, PendingFiles pending)
    {
        _pending = pending;
        _root = new(LibC.open(directory, LibC.Directory | LibC.NoFollow | LibC.CloseOnExec));
        _byId.Add(FuseFileSystem.RootNode, new(FuseFileSystem.RootNode, "", null, _root, null));
        _hasFileHandles = FileHandleOf(_root) is { } handle && OpenBy(handle) is >= 0 and var fd && LibC.close(fd) == 0;
    }

    public BackingNode this[ulong id]
    {
        get
        {
            lock (_lock)
                return _byId[id];
        }
    }

    /// <summary>Counts a lookup of a file's inode.</summary>
    public BackingNode Add(BackingHandle file)
    {
        // A file handle includes the generation, and a held inode cannot be reused.
        var stat = file.Stat();
        var handle = _hasFileHandles ? FileHandleOf(file) ?? throw FuseException.Last() : null;
        var key = handle is null ? stat.Inode.ToString(CultureInfo.InvariantCulture) : Convert.ToHexString(handle);
        lock (_lock)
        {
            if (!_byKey.TryGetValue(key, out var node))
            {
                node = new(++_lastId, key, handle, handle is null ? file.Duplicate() : null, _pending.Use(stat));
                _byKey.Add(key, node);
                _byId.Add(node.Id, node);
            }

            node.Lookups++;
            return node;
        }
    }

    public void Forget(ulong id, ulong lookups)
    {
        BackingNode? node;
        lock (_lock)
        {
            if (id == FuseFileSystem.RootNode || !_byId.TryGetValue(id, out node) || (node.Lookups -= lookups) > 0)
                return;
            _byId.Remove(id);
            _byKey.Remove(node.Key);
        }

        node.Held?.Dispose();
        node.Pending?.RemoveUser();
    }

    /// <summary>Returns a new descriptor that names an inode.</summary>
    public BackingHandle Locate(ulong id)
    {
        var node = this[id];
        lock (_lock)
        {
            // Not every file system opens a deleted file by its handle.
            if ((node.Held ?? node.OpenFiles.FirstOrDefault()) is { } open)
                return open.Duplicate();
        }

        var fd = OpenBy(node.FileHandle!);
        return fd < 0 && Marshal.GetLastPInvokeError() == Errno.Stale
            ? throw new FuseException(Errno.NoSuchFile)
            : new(fd);
    }

    /// <summary>Takes over an open file, and returns its FUSE handle.</summary>
    public ulong AddOpen(BackingNode node, BackingHandle file)
    {
        lock (_lock)
        {
            node.OpenFiles.Add(file);
            _open.Add(++_lastId, (node, file));
            return _lastId;
        }
    }

    public (BackingNode Node, BackingHandle File) GetOpen(ulong handle)
    {
        lock (_lock)
            return _open[handle];
    }

    public void Close(ulong handle)
    {
        var (node, file) = GetOpen(handle);
        lock (_lock)
        {
            _open.Remove(handle);
            node.OpenFiles.Remove(file);
        }

        file.Dispose();
    }

    public void Dispose()
    {
        foreach (var (_, file) in _open.Values)
            file.Dispose();
        foreach (var node in _byId.Values)
            node.Held?.Dispose();
        _root.Dispose();
    }

    private static byte[]? FileHandleOf(BackingHandle file)
    {
        var handle = stackalloc byte[HandleHeaderBytes + MaxHandleBytes];
        *(int*)handle = MaxHandleBytes;
        byte empty = 0;
        int mount;
        return LibC.name_to_handle_at(file.Number, &empty, handle, &mount, LibC.AtEmptyPath) == 0
            ? new Span<byte>(handle, HandleHeaderBytes + *(int*)handle).ToArray()
            : null;
    }

    private int OpenBy(byte[] handle)
    {
        fixed (byte* bytes = handle)
            return LibC.open_by_handle_at(_root.Number, bytes, LibC.PathOnly | LibC.CloseOnExec);
    }
}
