using System.Buffers;
using Holdfast.Blocks.Devices;
using Holdfast.Linux.Native;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>Serves one client. Its requests run concurrently and are answered in the order of completion.</summary>
internal sealed class NbdServerConnection : IDisposable
{
    private const int MaxConcurrentRequests = 16;
    private const int ReplyRoomBytes = 32;

    private readonly Stream _output;
    private readonly BufferedStream _input;
    private readonly IBlockDevice _device;
    private readonly NbdServerHandshake _handshake;
    private readonly SemaphoreSlim _slots = new(MaxConcurrentRequests);
    private readonly SemaphoreSlim _sending = new(1);

    public NbdServerConnection(Stream stream, IBlockDevice device)
    {
        (_output, _input, _device) = (stream, new(stream), device);
        _handshake = new(_input, stream, device);
    }

    /// <summary>Returns when the client has left or sent a malformed message, and its requests have ended.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        try
        {
            if (await _handshake.RunAsync(token))
                await ReceiveAsync(token);
        }
        catch (Exception error) when (error is IOException or InvalidDataException or OperationCanceledException)
        {
            // Only this connection ends.
        }

        for (var slot = 0; slot < MaxConcurrentRequests; slot++)
            await _slots.WaitAsync(CancellationToken.None);
    }

    public void Dispose()
    {
        _input.Dispose();
        _slots.Dispose();
        _sending.Dispose();
    }

    private async Task ReceiveAsync(CancellationToken token)
    {
        var header = new byte[NbdRequest.Size];
        while (true)
        {
            await _input.ReadExactlyAsync(header, token);
            var request = NbdRequest.Parse(header);
            if (request.Command == NbdCommand.Disconnect)
                return;

            var hasData = request is { Command: NbdCommand.Read or NbdCommand.Write, Length: <= MaxPayloadBytes };
            var buffer = ArrayPool<byte>.Shared.Rent(ReplyRoomBytes + (hasData ? (int)request.Length : 0));
            if (request.Command == NbdCommand.Write)
                await _input.ReadExactlyAsync(buffer.AsMemory(0, (int)request.Length), token);
            await _slots.WaitAsync(token);

            // On the pool, because a read decrypts and decompresses before it first waits.
            _ = Task.Run(() => ServeAsync(request, buffer, token), CancellationToken.None);
        }
    }

    private async Task ServeAsync(NbdRequest request, byte[] buffer, CancellationToken token)
    {
        try
        {
            var reply = await ReplyAsync(request, buffer, token);
            await _sending.WaitAsync(token);
            try
            {
                await _output.WriteAsync(reply.Written, token);
            }
            finally
            {
                _sending.Release();
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The receiving loop notices the same.
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            _slots.Release();
        }
    }

    private async ValueTask<NbdWriter> ReplyAsync(NbdRequest request, byte[] buffer, CancellationToken token)
    {
        var errno = Validate(request);
        try
        {
            if (errno == 0)
                return await ExecuteAsync(request, buffer, token);
        }
        catch (Exception error) // Whatever failed, a request without a reply would hang the client.
        {
            errno = error is BlockDeviceException { Errno: Errno.NoSpace } ? Errno.NoSpace : Errno.InputOutput;
        }

        return _handshake.HasStructuredReplies
            ? Chunk(request, buffer, ReplyTypeError, 6).U32((uint)errno).U16(0)
            : SimpleReply(request, buffer, errno);
    }

    private int Validate(NbdRequest request)
    {
        var size = (ulong)_device.Length;
        var isInside = request.Length > 0 && request.Offset <= size && request.Length <= size - request.Offset;
        return request.Command switch
        {
            NbdCommand.Flush => 0,
            NbdCommand.Write or NbdCommand.WriteZeroes when _device is ISparseImage => Errno.NotPermitted,
            NbdCommand.Write or NbdCommand.WriteZeroes when isInside => 0,
            NbdCommand.Read when isInside && request.Length <= MaxPayloadBytes => 0,
            NbdCommand.BlockStatus when isInside && _handshake.HasBlockStatus => 0,
            _ => Errno.InvalidArgument,
        };
    }

    private async ValueTask<NbdWriter> ExecuteAsync(NbdRequest request, byte[] buffer, CancellationToken token)
    {
        var offset = (long)request.Offset;
        switch (request.Command)
        {
            case NbdCommand.Read:
                var header = _handshake.HasStructuredReplies
                    ? Chunk(request, buffer, ReplyTypeOffsetData, 8 + request.Length).U64(request.Offset)
                    : SimpleReply(request, buffer, errno: 0);
                await _device.ReadAsync(offset, buffer.AsMemory(header.Written.Length, (int)request.Length), token);
                return header.Skip((int)request.Length);
            case NbdCommand.BlockStatus:
                var (length, isZero) = await ((ISparseImage)_device).GetExtentAsync(offset, request.Length, token);
                return Chunk(request, buffer, ReplyTypeBlockStatus, 12)
                    .U32(AllocationContextId)
                    .U32((uint)length)
                    .U32(isZero ? StateHoleAndZero : 0);
            case NbdCommand.Write:
                await _device.WriteAsync(offset, buffer.AsMemory(0, (int)request.Length), token);
                break;
            case NbdCommand.WriteZeroes:
                await _device.ZeroAsync(offset, request.Length, token);
                break;
        }

        if (request.Command == NbdCommand.Flush || (request.Flags & CmdFlagFua) != 0)
            await _device.FlushAsync(token);
        return SimpleReply(request, buffer, errno: 0);
    }

    private static NbdWriter SimpleReply(NbdRequest request, byte[] buffer, int errno) =>
        new NbdWriter(buffer).U32(SimpleReplyMagic).U32((uint)errno).U64(request.Cookie);

    private static NbdWriter Chunk(NbdRequest request, byte[] buffer, ushort type, uint length) =>
        new NbdWriter(buffer).U32(StructuredReplyMagic).U16(ReplyFlagDone).U16(type).U64(request.Cookie).U32(length);
}
