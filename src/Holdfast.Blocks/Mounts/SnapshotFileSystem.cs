using System.Collections.Concurrent;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>Serves <see cref="MountNode"/>s. Snapshots never change, so the kernel may cache all of them.</summary>
internal sealed class SnapshotFileSystem(MountNode root, TimeProvider time) : FuseFileSystem
{
    private const int MaxNameBytes = 1024; // The kernel rejects a whole listing that has a longer name.
    private const int DotEntries = 2;

    private static readonly TimeSpan Immutable = TimeSpan.FromDays(1);
    private static readonly TimeSpan Changing = TimeSpan.FromSeconds(1);

    private readonly NodeTable _nodes = new(root);
    private readonly ConcurrentDictionary<ulong, object> _handles = [];
    private ulong _lastHandle;

    public override async ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name)
    {
        var directory = _nodes[request.Node];
        return (await WaitAsync(request, directory.ListAsync)).Find(ByteText.Decode(name)) is { } node
            ? EntryOf(directory, node, isLookup: true)
            : FuseEntry.Missing(directory.IsVolatile ? TimeSpan.Zero : Immutable);
    }

    public override void Forget(ulong node, ulong lookups) => _nodes.Forget(node, lookups);

    public override ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle) =>
        new(StatusOf(_nodes[request.Node]));

    public override ValueTask<byte[]> ReadLinkAsync(FuseRequest request) =>
        new(ByteText.Encode(_nodes[request.Node].LinkTarget));

    public override async ValueTask<FuseOpened> OpenAsync(FuseRequest request, int flags) =>
        new(Register(await WaitAsync(request, _nodes[request.Node].OpenAsync)), FuseCaching.KeepCache);

    public override ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer) =>
        WaitAsync(request, token => ((IFileContent)_handles[handle]).ReadAsync(offset, buffer, token));

    public override async ValueTask<long> SeekAsync(FuseRequest request, ulong handle, long offset, int whence)
    {
        var content = (IFileContent)_handles[handle];
        if (offset < 0 || offset >= content.Length)
            throw new FuseException(Errno.NoSuchAddress);

        var (length, isHole) = await WaitAsync(request, token => content.GetExtentAsync(offset, token));
        if (isHole == (whence == LibC.SeekHole))
            return offset;
        return isHole && offset + length == content.Length
            ? throw new FuseException(Errno.NoSuchAddress)
            : offset + length;
    }

    public override ValueTask ReleaseAsync(FuseRequest request, ulong handle) =>
        _handles.TryRemove(handle, out var opened) && opened is IAsyncDisposable disposable
            ? disposable.DisposeAsync()
            : default;

    public override async ValueTask<FuseOpened> OpenDirectoryAsync(FuseRequest request) =>
        new(Register(await WaitAsync(request, _nodes[request.Node].ListAsync)));

    public override ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    )
    {
        var (directory, listing) = (_nodes[request.Node], (IDirectoryListing)_handles[handle]);
        for (var at = offset; at < listing.Count + DotEntries; at++)
        {
            var (text, node) = at < DotEntries ? (at == 0 ? "." : "..", directory) : listing[(int)(at - DotEntries)];
            var name = ByteText.Encode(text);
            if (at >= DotEntries && (!NodeNames.IsSafe(text) || name.Length > MaxNameBytes))
                continue;
            if (!entries.HasRoomFor(name))
                break;
            entries.Add(name, EntryOf(directory, node, isLookup: entries.IsPlus && at >= DotEntries), at + 1);
        }

        return default;
    }

    public override ValueTask ReleaseDirectoryAsync(FuseRequest request, ulong handle) => ReleaseAsync(request, handle);

    public override ValueTask<byte[]?> GetXattrAsync(FuseRequest request, byte[] name)
    {
        var text = ByteText.Decode(name);
        return new(_nodes[request.Node].ExtendedAttributes.FirstOrDefault(one => one.Name == text)?.Value);
    }

    public override ValueTask<byte[]> ListXattrsAsync(FuseRequest request) =>
        new(ByteText.Encode(string.Concat(_nodes[request.Node].ExtendedAttributes.Select(one => one.Name + '\0'))));

    private static FuseStatus StatusOf(MountNode node) =>
        new(node.Attributes with { Inode = ((ulong)node.Key >> 1) | 1, BlockSize = 128 << 10 }, Immutable);

    private async ValueTask<T> WaitAsync<T>(FuseRequest request, Func<CancellationToken, ValueTask<T>> start)
    {
        using var abandoned = new CancellationTokenSource();
        var started = start(abandoned.Token);
        if (started.IsCompleted)
            return await started;
        var work = started.AsTask();
        try
        {
            await FuseCaller.WaitAsync(work, request, time);
        }
        catch when (!work.IsCompleted)
        {
            // The caller was killed. Its buffer is used again, so the work must end first.
            await abandoned.CancelAsync();
            await Task.WhenAny(work);
            if (!work.IsCompletedSuccessfully)
                throw;
        }

        return await work;
    }

    private FuseEntry EntryOf(MountNode directory, MountNode node, bool isLookup) =>
        new(isLookup ? _nodes.Remember(node) : 0, StatusOf(node), directory.IsVolatile ? Changing : Immutable);

    private ulong Register(object opened)
    {
        var handle = Interlocked.Increment(ref _lastHandle);
        _handles[handle] = opened;
        return handle;
    }
}
