using System.Collections.Concurrent;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

internal sealed partial class VolumeFileSystem
{
    private const ulong CachedHandle = 1ul << 63;
    private const int AccessModeBits = 3;
    private const int DirectFlag = 0x4000; // O_DIRECT
    private const int AppendFlag = 0x400; // O_APPEND
    private const int DataSyncFlag = 0x1000; // O_DSYNC
    private const int SyncFlags = 0x101000; // O_SYNC

    private readonly ConcurrentDictionary<ulong, ulong> _lastWriterOfHandle = [];
    private ulong _lastHandle;

    public override async ValueTask<FuseOpened> OpenAsync(FuseRequest request, int flags)
    {
        var isCached = delegations.IsEnabled && (flags & (AccessModeBits | DirectFlag)) == LibC.ReadOnly;
        var open = Through(NewHandle() | (isCached ? CachedHandle : 0), request, Operation.Open);
        open.Flags = flags & AccessModeBits;
        if (!isCached)
            await delegations.DropOwnPagesAsync(open.File); // The kernel does so too. This way, writes know it.
        if (!isCached || !delegations.TryOpenLocally(open.Handle, open.File))
        {
            // Another node may have extended the file since the kernel's lookup.
            var size = (await RunAsync(request, open)).Offset;
            if (delegations.IsEnabled && open.Flags != LibC.WriteOnly && nodes.MayBeSmallerThan(request.Node, size))
                await delegations.ExtendAsync(open.File, size);
        }

        return isCached ? new(open.Handle, FuseCaching.DirectIO | FuseCaching.KeepCache) : Opened(open.Handle);
    }

    public override async ValueTask<int> ReadPagesAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        Memory<byte> buffer
    )
    {
        var read = Through(handle, request, Operation.Read) with { Offset = offset, Length = buffer.Length };
        delegations.NotePages(read.File);

        // All handles share the pages, so it does not matter which of them reads.
        var isMappable = calls.WithState(state => state.Mappable.Contains(read.File));
        read.Options = RequestOptions.Delegate | (isMappable ? RequestOptions.Mappable : 0);
        return (await FetchAsync(request, read, buffer: buffer)).Length;
    }

    public override async ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer)
    {
        var read = Through(handle, request, Operation.Read) with { Offset = offset, Length = buffer.Length };
        if ((handle & CachedHandle) == 0 || await FindContentAsync(request, read) is not { } content)
            return (await FetchAsync(request, read, buffer: buffer)).Length;
        var start = (int)Math.Min(offset, content.Length);
        var count = Math.Min(buffer.Length, content.Length - start);
        content.AsMemory(start, count).CopyTo(buffer);
        return count;
    }

    public override async ValueTask<int> WriteAsync(FuseRequest request, FuseWrite write)
    {
        var data = Payload.Rent(write.Data.Length);
        write.Data.CopyTo(data.Memory);
        var change = Through(write.Handle, request, Operation.Write) with
        {
            Offset = write.Offset,
            Options =
                ((write.Flags & AppendFlag) != 0 ? RequestOptions.Append : 0)
                | (write.ClearSetId ? RequestOptions.ClearSetId : 0)
                | (write.IsWriteback ? RequestOptions.Writeback : 0),
        };
        _lastWriterOfHandle[write.Handle] = write.LockOwner;
        if (write.IsWriteback)
            calls.WithState(state => state.Mappable.NoteWriteback(change.File));
        var reply = await RunAsync(request, change, data);
        if (!write.IsWriteback && reply.Count > 0)
        {
            nodes.NoteSize(request.Node, write.Offset + reply.Count, atLeast: true);
            await delegations.DropOwnPagesAsync(change.File, reply.Offset, reply.Count);
            if (delegations.IsEnabled && reply.Offset > write.Offset) // It was appended after another node's data.
                await delegations.ExtendAsync(change.File, reply.Offset + reply.Count);
        }

        // For direct I/O, the kernel leaves O_SYNC and O_DSYNC to the file system.
        if ((write.Flags & DataSyncFlag) != 0)
            await SyncAsync(request, write.Handle, dataOnly: (write.Flags & SyncFlags) != SyncFlags);
        return reply.Count;
    }

    public override async ValueTask SyncAsync(FuseRequest request, ulong handle, bool dataOnly)
    {
        var sync = Through(handle, request, Operation.Sync) with { Options = dataOnly ? RequestOptions.DataOnly : 0 };
        await RunAsync(request, sync);
        if (calls.WithState(state => state.NewFiles.RefusedOf(sync.File)) is not { Length: > 0 } refused)
            return;
        foreach (var changes in refused)
            await RunAsync(request, About(request, Operation.SetAttributes), Payload.Of(changes));
        calls.WithState(state => state.NewFiles.ClearRefused(sync.File));
    }

    public override async ValueTask AllocateAsync(FuseRequest request, ulong handle, int mode, long offset, long length)
    {
        var allocation = Through(handle, request, Operation.Allocate) with
        {
            Flags = mode,
            Offset = offset,
            Length = length,
            Options = request.User == 0 ? 0 : RequestOptions.ClearSetId,
        };
        await RunAsync(request, allocation);
    }

    public override async ValueTask<long> SeekAsync(FuseRequest request, ulong handle, long offset, int whence) =>
        (
            await RunAsync(request, Through(handle, request, Operation.Seek) with { Offset = offset, Flags = whence })
        ).Offset;

    public override async ValueTask FlushAsync(FuseRequest request, ulong handle, ulong lockOwner)
    {
        var (file, all) = (nodes[request.Node], FileLock.WholeFile(lockOwner, isFlock: false));

        // sync(2) does not reach FUSE, so a writer's close is what makes "cp; sync" safe. A mapping has no writer.
        var hasWritten =
            _lastWriterOfHandle.TryGetValue(handle, out var writer) && (writer == lockOwner || writer == 0);
        try
        {
            if (hasWritten)
                await SyncOnCloseAsync(request, handle, file);
        }
        finally
        {
            if (calls.WithState(state => state.Flush(handle, file, all)))
                await UnlockAsync(file, all);
        }
    }

    public override ValueTask ReleaseAsync(FuseRequest request, ulong handle)
    {
        var file = nodes[request.Node];
        _lastWriterOfHandle.TryRemove(handle, out _);
        var (locks, isRegistered) = calls.WithState(state => state.Close(handle));
        var synced = calls.WithState(state => state.NewFiles.Close(file, handle));
        foreach (var all in locks)
            _ = UnlockAsync(file, all);
        if (isRegistered)
            _ = calls.SubmitAsync(new(Through(handle, request, Operation.Close) with { Offset = synced }));
        return default;
    }

    public override async ValueTask<FuseLock> TestLockAsync(FuseRequest request, ulong handle, FuseLock wanted)
    {
        var result = await FetchAsync(
            request,
            Through(handle, request, Operation.TestLock),
            Payload.Of(ToFileLock(wanted))
        );
        if (result.IsEmpty)
            return wanted with { Type = FuseLockType.Unlocked };
        var held = Wire.Read<FileLock>(result.Span);
        return new(
            0,
            held.Start,
            held.End,
            held.IsExclusive ? FuseLockType.Exclusive : FuseLockType.Shared,
            held.Process,
            false
        );
    }

    public override async ValueTask SetLockAsync(FuseRequest request, ulong handle, FuseLock wanted, bool wait)
    {
        var (change, range) = (Through(handle, request, Operation.Lock), ToFileLock(wanted));
        if (wanted.Type == FuseLockType.Unlocked)
        {
            await UnlockAsync(change.File, range);
            return;
        }

        // Linux releases a flock before it converts it. Otherwise two holders that upgrade would wait forever.
        if (
            range is { IsFlock: true, IsExclusive: true }
            && calls.WithState(state => state.LocksOf(change.File, range).Any(held => !held.IsExclusive))
        )
            await UnlockAsync(change.File, range);
        while (true)
        {
            var reply = await calls.SubmitAsync(new(change, Payload.Of(range), request));
            if (reply.Error != Errno.WouldBlock || !wait)
            {
                Checked(reply);
                return;
            }

            var free = calls.SubmitAsync(new(change with { Operation = Operation.WaitForLock }, Payload.Of(range)));
            Checked(await free.WaitAsync(request.Interrupted));
            request.Interrupted.ThrowIfCancellationRequested();
        }
    }

    // A read through the page cache would trust the kernel's size, and give zeros if it crossed a truncation.
    private static FuseOpened Opened(ulong handle) => new(handle, FuseCaching.DirectIO | FuseCaching.ParallelWrites);

    private static FileLock ToFileLock(FuseLock wanted) =>
        new(
            wanted.Owner,
            wanted.Start,
            wanted.End,
            wanted.Process,
            0,
            wanted.IsFlock,
            wanted.Type == FuseLockType.Exclusive
        );

    /// <summary>Returns the whole content of a small delegated file, and null for any other.</summary>
    private async ValueTask<byte[]?> FindContentAsync(FuseRequest caller, Request read)
    {
        var ticket = Cache.Ticket;
        var (size, content) = Cache.FindContent(read.File);
        if (size is null || content is not null)
            return content;
        content = new byte[size.Value];
        var fetched = await FetchAsync(caller, read with { Offset = 0, Length = content.Length }, buffer: content);
        return fetched.Length == content.Length && Cache.StoreContent(ticket, read.File, content) ? content : null;
    }

    private async ValueTask SyncOnCloseAsync(FuseRequest request, ulong handle, FileId file)
    {
        calls.WithState(state => state.NewFiles.StopDeferring(file));
        if (calls.WithState(state => state.HasDeferredAttributes(file)))
            await SyncAsync(request, handle, dataOnly: false); // It waits for a server, as their own commits would.
        else if (calls.WithState(state => state.Unsynced.Contains(file)))
            Checked(
                await calls.SubmitAsync(
                    new(Through(handle, request, Operation.Sync)) { IsRelease = true, IsSyncOnClose = true }
                )
            );
    }

    private ulong NewHandle() => Interlocked.Increment(ref _lastHandle);

    private Request Through(ulong handle, in FuseRequest request, Operation operation) =>
        new(operation, nodes[request.Node]) { Handle = handle };

    private Task<Reply> UnlockAsync(FileId file, FileLock range) =>
        calls.SubmitAsync(new(new(Operation.Unlock, file), Payload.Of(range)));
}
