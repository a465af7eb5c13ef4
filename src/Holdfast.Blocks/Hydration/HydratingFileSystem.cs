using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Blocks.Hydration;

/// <summary>Passes every request on to a backing directory. This part has those that depend on content.</summary>
/// <remarks>
/// <c>SEEK_HOLE</c> and <c>copy_file_range</c> are not passed on, because they would take missing chunks for holes.
/// </remarks>
internal sealed partial class HydratingFileSystem(
    string target,
    BackingNodes nodes,
    ChunkFetcher fetcher,
    ClientActivity clients,
    ProblemLog problems
) : FuseFileSystem
{
    private const int AccessMode = 3;
    private const int AccessModeAndSync = AccessMode | 0x101000; // O_SYNC, which includes O_DSYNC

    // Nothing changes the backing directory behind the kernel's back.
    private static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(1);

    private readonly ChangedFiles _changed = new();

    public override ValueTask<FuseOpened> OpenAsync(FuseRequest request, int flags)
    {
        clients.NoteUse();
        using var file = nodes.Locate(request.Node);
        return new(Opened(nodes[request.Node], file.Reopen(flags & AccessModeAndSync), flags));
    }

    // sync(2) and syncfs(2) do not reach FUSE, so a writer's close is what makes "cp; sync" safe.
    public override ValueTask FlushAsync(FuseRequest request, ulong handle, ulong lockOwner)
    {
        var (node, file) = nodes.GetOpen(handle);
        if (node.HasUnsyncedChanges && file.Stat().Links > 0)
            node.Sync(file, dataOnly: false);
        return default;
    }

    public override ValueTask ReleaseAsync(FuseRequest request, ulong handle)
    {
        nodes.Close(handle);
        return default;
    }

    public override async ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer)
    {
        var (node, file) = nodes.GetOpen(handle);
        await FetchAsync(request, node, offset, buffer.Length);
        return file.Read(buffer.Span, offset);
    }

    public override async ValueTask<int> WriteAsync(FuseRequest request, FuseWrite write)
    {
        var (node, file) = nodes.GetOpen(write.Handle);
        await FetchAsync(request, node, write.Offset, write.Data.Length);
        using (BeginChange(node, write.Offset, write.Data.Length))
        {
            if (write.ClearSetId)
                file.ClearSetId();
            var written = file.Write(write.Data.Span, write.Offset);
            node.NoteChange();
            return written;
        }
    }

    public override async ValueTask AllocateAsync(FuseRequest request, ulong handle, int mode, long offset, long length)
    {
        var (node, file) = nodes.GetOpen(handle);
        var (start, erased) = (mode & ~LibC.KeepSize) == 0 ? (0, 0) : (offset, length);
        await FetchAsync(request, node, start, erased);
        using (BeginChange(node, start, erased))
        {
            if (request.User != 0)
                file.ClearSetId();
            Check(LibC.fallocate(file.Number, mode, offset, length));
            node.NoteChange();
        }
    }

    // The map already covers every change, so only the backing file is left to sync.
    public override ValueTask SyncAsync(FuseRequest request, ulong handle, bool dataOnly)
    {
        var (node, file) = nodes.GetOpen(handle);
        if (_changed.Contains(node))
            node.Sync(file, dataOnly);
        clients.NoteUse();
        return default;
    }

    private FuseOpened Opened(BackingNode node, BackingHandle file, int flags) =>
        new(
            nodes.AddOpen(node, file),
            FuseCaching.KeepCache | ((flags & AccessMode) == LibC.ReadOnly ? FuseCaching.NoFlush : FuseCaching.None)
        );

    private async ValueTask TruncateAsync(FuseRequest request, BackingNode node, BackingHandle located, long size)
    {
        using var file = located.Reopen(LibC.WriteOnly);
        await FetchAsync(request, node, size, 0);
        using (BeginChange(node, size, 0))
        {
            Check(LibC.ftruncate(file.Number, size));
            node.Pending?.DropFrom(size);
        }
    }

    private async ValueTask FetchAsync(FuseRequest request, BackingNode node, long offset, long length)
    {
        clients.NoteUse();
        if (node.Pending is not { IsComplete: false } pending)
            return;
        try
        {
            await fetcher.FetchAsync(pending, offset, length, request);
        }
        catch (HoldfastException)
        {
            throw new FuseException(Errno.InputOutput); // It has been reported as a problem.
        }
        catch (LinuxError error)
        {
            throw WriteFailed(error);
        }
    }

    private Lock.Scope BeginChange(BackingNode node, long offset, long length)
    {
        _changed.Add(node);
        try
        {
            return node.Pending is { IsComplete: false } pending ? pending.BeginChange(offset, length) : default;
        }
        catch (LinuxError error)
        {
            throw WriteFailed(error);
        }
    }

    private FuseException WriteFailed(LinuxError error)
    {
        problems.Report(HydrationErrors.WriteFailed(target, error));
        return new(error.Number is Errno.NoSpace or Errno.QuotaExceeded ? error.Number : Errno.InputOutput);
    }
}
