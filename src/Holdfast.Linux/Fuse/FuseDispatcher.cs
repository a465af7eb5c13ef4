using System.Buffers;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>Decodes a request, calls its handler and encodes the reply.</summary>
/// <remarks>The receive buffer is reused once a handler waits, so no message is read after an await.</remarks>
internal sealed class FuseDispatcher(FuseFileSystem files, Action<Exception> onError)
{
    /// <summary>Gets or sets whether the kernel sends the longer <c>fuse_setxattr_in</c> of Linux 5.13.</summary>
    public bool HasExtendedSetXattr { get; set; }

    public async ValueTask DispatchAsync(FuseMessage message, FuseRequest request, FuseReply reply)
    {
        try
        {
            await (
                message.Opcode switch
                {
                    FuseOpcode.Read => ReadAsync(message, request, reply),
                    FuseOpcode.ReadDir or FuseOpcode.ReadDirPlus => ReadDirectoryAsync(message, request, reply),
                    _ => Call(message, request, reply),
                }
            );
        }
        catch (FuseException error)
        {
            reply.Fail(error.Number is > 0 and < 512 ? error.Number : Errno.InputOutput);
        }
        catch (OperationCanceledException) when (request.Stopping.IsCancellationRequested)
        {
            reply.Fail(Errno.NotConnected);
        }
        catch (OperationCanceledException) when (request.Interrupted.IsCancellationRequested)
        {
            reply.Fail(Errno.Interrupted);
        }
        catch (Exception error)
        {
            reply.Fail(Errno.InputOutput);
            onError(error);
        }
    }

    public void Forget(FuseMessage message)
    {
        if (message.Opcode == FuseOpcode.Forget)
        {
            files.Forget(message.Node, message.UInt64(0));
            return;
        }

        for (var i = 0; i < message.Int32(0); i++)
            files.Forget(message.UInt64(8 + (i * 16)), message.UInt64(16 + (i * 16)));
    }

    private ValueTask Call(FuseMessage m, FuseRequest request, FuseReply reply) =>
        m.Opcode switch
        {
            FuseOpcode.Lookup => Send(reply, files.LookupAsync(request, m.Name(0))),
            FuseOpcode.GetAttr => Send(reply, files.GetAttributesAsync(request, m.HasFlag(0, 0) ? m.UInt64(8) : null)),
            FuseOpcode.SetAttr => Send(reply, files.SetAttributesAsync(request, m.ToChanges())),
            FuseOpcode.ReadLink => Send(reply, files.ReadLinkAsync(request), static (to, target) => to.Bytes(target)),
            FuseOpcode.Symlink => Send(reply, files.SymlinkAsync(request, m.Name(0), m.SecondName(0))),
            FuseOpcode.MkNod => Send(
                reply,
                files.MakeNodeAsync(request, m.Name(16), new(m.UInt32(0), m.UInt32(8), m.UInt32(4)))
            ),
            FuseOpcode.MkDir => Send(
                reply,
                files.MakeDirectoryAsync(request, m.Name(8), new(m.UInt32(0), m.UInt32(4)))
            ),
            FuseOpcode.Unlink => Send(reply, files.UnlinkAsync(request, m.Name(0))),
            FuseOpcode.RmDir => Send(reply, files.RemoveDirectoryAsync(request, m.Name(0))),
            FuseOpcode.Rename => Send(reply, files.RenameAsync(request, m.Name(8), m.UInt64(0), m.SecondName(8), 0)),
            FuseOpcode.Rename2 => Send(
                reply,
                files.RenameAsync(request, m.Name(16), m.UInt64(0), m.SecondName(16), m.UInt32(8))
            ),
            FuseOpcode.Link => Send(reply, files.LinkAsync(request, m.Name(8), m.UInt64(0))),
            FuseOpcode.Create => Send(
                reply,
                files.CreateAsync(request, m.Name(16), new(m.UInt32(4), m.UInt32(8)), m.Int32(0)),
                static (to, created) => to.Value(new FuseCreateOut(new(created.Entry), new(created.Opened)))
            ),
            FuseOpcode.Open => Send(reply, files.OpenAsync(request, m.Int32(0))),
            FuseOpcode.Write => Send(reply, files.WriteAsync(request, m.ToWrite()), static (to, count) =>
                to.Value((long)count)
            ),
            FuseOpcode.Flush => Send(reply, files.FlushAsync(request, m.UInt64(0), m.UInt64(16))),
            FuseOpcode.GetLk => Send(reply, files.TestLockAsync(request, m.UInt64(0), m.ToLock()), static (to, held) =>
                to.Value(new FuseLockOut(held.Start, held.End, held.Type, held.Process))
            ),
            FuseOpcode.SetLk or FuseOpcode.SetLkW => Send(
                reply,
                files.SetLockAsync(request, m.UInt64(0), m.ToLock(), wait: m.Opcode == FuseOpcode.SetLkW)
            ),
            FuseOpcode.Fsync => Send(reply, files.SyncAsync(request, m.UInt64(0), m.HasFlag(8, 0))),
            FuseOpcode.Fallocate => Send(
                reply,
                files.AllocateAsync(request, m.UInt64(0), m.Int32(24), m.Int64(8), m.Int64(16))
            ),
            FuseOpcode.Lseek => Send(
                reply,
                files.SeekAsync(request, m.UInt64(0), m.Int64(8), m.Int32(16)),
                static (to, offset) => to.Value(offset)
            ),
            FuseOpcode.Release => Send(reply, files.ReleaseAsync(request, m.UInt64(0))),
            FuseOpcode.OpenDir => Send(reply, files.OpenDirectoryAsync(request)),
            FuseOpcode.FsyncDir => Send(reply, files.SyncDirectoryAsync(request, m.UInt64(0), m.HasFlag(8, 0))),
            FuseOpcode.ReleaseDir => Send(reply, files.ReleaseDirectoryAsync(request, m.UInt64(0))),
            FuseOpcode.GetXattr => GetXattrAsync(request, m.Name(8), m.Int32(0), reply),
            FuseOpcode.ListXattr => ListXattrsAsync(request, m.Int32(0), reply),
            FuseOpcode.SetXattr => Send(
                reply,
                files.SetXattrAsync(request, m.ToXattr(HasExtendedSetXattr, request.User))
            ),
            FuseOpcode.RemoveXattr => Send(reply, files.RemoveXattrAsync(request, m.Name(0))),
            FuseOpcode.StatFs => Send(reply, files.GetSpaceAsync(request), static (to, space) => to.Value(space)),
            _ => Refuse(reply),
        };

    private async ValueTask ReadAsync(FuseMessage message, FuseRequest request, FuseReply reply)
    {
        var size = message.Int32(16);
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            var (handle, offset, isDirect) = (message.UInt64(0), message.Int64(8), message.HasFlag(20, 1));
            var count = await (
                isDirect
                    ? files.ReadAsync(request, handle, offset, buffer.AsMemory(0, size))
                    : files.ReadPagesAsync(request, handle, offset, buffer.AsMemory(0, size))
            );
            reply.Bytes(buffer.AsSpan(0, count));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private async ValueTask ReadDirectoryAsync(FuseMessage message, FuseRequest request, FuseReply reply)
    {
        var entries = new FuseDirectoryBuffer(message.Int32(16), message.Opcode == FuseOpcode.ReadDirPlus);
        await files.ReadDirectoryAsync(request, message.UInt64(0), message.Int64(8), entries);
        reply.Bytes(entries.Written);
    }

    private async ValueTask GetXattrAsync(FuseRequest request, byte[] name, int capacity, FuseReply reply) =>
        reply.Xattr(capacity, await files.GetXattrAsync(request, name));

    private async ValueTask ListXattrsAsync(FuseRequest request, int capacity, FuseReply reply) =>
        reply.Xattr(capacity, await files.ListXattrsAsync(request));

    private static ValueTask Refuse(FuseReply reply)
    {
        reply.Fail(Errno.NotImplemented);
        return default;
    }

    private static async ValueTask Send(FuseReply reply, ValueTask result)
    {
        await result;
        reply.Done();
    }

    private static async ValueTask Send(FuseReply reply, ValueTask<FuseEntry> result) => reply.Entry(await result);

    private static async ValueTask Send(FuseReply reply, ValueTask<FuseStatus> result) =>
        reply.Value(new FuseAttrOut(await result));

    private static async ValueTask Send(FuseReply reply, ValueTask<FuseOpened> result) =>
        reply.Value(new FuseOpenOut(await result));

    private static async ValueTask Send<T>(FuseReply reply, ValueTask<T> result, Action<FuseReply, T> encode) =>
        encode(reply, await result);
}
