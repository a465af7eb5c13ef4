using System.Collections.Concurrent;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Tests.Fuse;

/// <summary>A flat directory that records how each change was decoded. Reading <c>slow</c> waits.</summary>
internal sealed class RecordingFileSystem : FuseFileSystem
{
    private const ulong SlowNode = 2;

    private readonly ConcurrentDictionary<string, ulong> _names = new() { ["slow"] = SlowNode };
    private readonly ConcurrentDictionary<ulong, uint> _modes = new() { [RootNode] = 0x41FF, [SlowNode] = 0x81A4 };
    private readonly TaskCompletionSource _released = new();

    public ConcurrentQueue<string> Calls { get; } = [];

    public void Release() => _released.SetResult();

    public override ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name) =>
        Text(name) == "bug" ? throw new InvalidOperationException("bug")
        : _names.TryGetValue(Text(name), out var node) ? new(EntryOf(node))
        : new(FuseEntry.Missing(TimeSpan.Zero));

    public override void Forget(ulong node, ulong lookups) => Calls.Enqueue("forget");

    public override ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle) =>
        new(EntryOf(request.Node).Status);

    public override async ValueTask<FuseStatus> SetAttributesAsync(FuseRequest request, FuseChanges changes)
    {
        var (mode, time) = (changes.Mode & 0xFFF, changes.Modified);
        await Record(
            $"setattr {mode:x}|{changes.User}:{changes.Group}|{changes.Size}|{time?.Seconds}.{time?.Nanoseconds}"
        );
        return EntryOf(request.Node).Status;
    }

    public override async ValueTask<(FuseEntry Entry, FuseOpened Opened)> CreateAsync(
        FuseRequest request,
        byte[] name,
        FuseCreation creation,
        int flags
    ) => (await Add($"create {creation.Mode:x} by {request.User}:{request.Group}", name, creation.Mode), new(7));

    public override ValueTask<FuseEntry> MakeNodeAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        Add($"mknod {creation.Mode:x} {creation.Device:x}", name, creation.Mode);

    public override ValueTask<FuseEntry> MakeDirectoryAsync(FuseRequest request, byte[] name, FuseCreation creation) =>
        Add($"mkdir {creation.Mode:x} {creation.Umask:x}", name, 0x4000 | creation.Mode);

    public override ValueTask<FuseEntry> SymlinkAsync(FuseRequest request, byte[] name, byte[] target) =>
        Add($"symlink {Text(target)}", name, 0xA1FF);

    public override async ValueTask<FuseEntry> LinkAsync(FuseRequest request, byte[] name, ulong existingNode)
    {
        await Record($"link {existingNode} {Text(name)}");
        return EntryOf(_names[Text(name)] = existingNode);
    }

    public override ValueTask RenameAsync(
        FuseRequest request,
        byte[] name,
        ulong newDirectory,
        byte[] newName,
        uint flags
    ) => Record($"rename {Text(name)} {newDirectory} {Text(newName)} {flags}");

    public override ValueTask UnlinkAsync(FuseRequest request, byte[] name) => Record($"unlink {Text(name)}");

    public override ValueTask RemoveDirectoryAsync(FuseRequest request, byte[] name) =>
        throw new FuseException(Errno.NotEmpty);

    public override ValueTask<FuseOpened> OpenAsync(FuseRequest request, int flags) =>
        new(new FuseOpened(7, request.Node == SlowNode ? FuseCaching.DirectIO : FuseCaching.None));

    public override async ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer)
    {
        if (request.Node != SlowNode || offset > 0)
            return 0;
        Calls.Enqueue($"waiting {request.Process}");
        await _released.Task.WaitAsync(request.Interrupted);
        return Encoding.ASCII.GetBytes("late", buffer.Span);
    }

    public override async ValueTask<int> WriteAsync(FuseRequest request, FuseWrite write)
    {
        await Task.Yield();
        await Record($"write {write.Handle} {write.Offset} {Encoding.Latin1.GetString(write.Data.Span)}");
        return write.Data.Length;
    }

    public override ValueTask SyncAsync(FuseRequest request, ulong handle, bool dataOnly) =>
        Record($"fsync {dataOnly}");

    public override ValueTask SyncDirectoryAsync(FuseRequest request, ulong handle, bool dataOnly) =>
        Record("fsyncdir");

    public override ValueTask AllocateAsync(FuseRequest request, ulong handle, int mode, long offset, long length) =>
        Record($"fallocate {mode} {offset} {length}");

    public override ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    ) => default;

    public override ValueTask SetXattrAsync(FuseRequest request, FuseXattr xattr) =>
        Record($"setxattr {Text(xattr.Name)} {Text(xattr.Value)} {xattr.Flags}");

    public override ValueTask RemoveXattrAsync(FuseRequest request, byte[] name) => Record($"removexattr {Text(name)}");

    public override ValueTask<FuseSpace> GetSpaceAsync(FuseRequest request) => new(new FuseSpace(9, 8, 7, 6, 5));

    private static string Text(byte[] bytes) => Encoding.Latin1.GetString(bytes);

    private FuseEntry EntryOf(ulong node) =>
        new(
            node,
            new(
                new()
                {
                    Inode = node,
                    Mode = _modes[node],
                    Links = 1,
                },
                TimeSpan.Zero
            ),
            TimeSpan.Zero
        );

    private async ValueTask<FuseEntry> Add(string call, byte[] name, uint mode)
    {
        await Record($"{call} {Text(name)}");
        var node = _names[Text(name)] = (ulong)_modes.Count + 1;
        _modes[node] = mode;
        return EntryOf(node);
    }

    private ValueTask Record(string call)
    {
        Calls.Enqueue(call);
        return default;
    }
}
