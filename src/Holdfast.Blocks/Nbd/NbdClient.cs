using System.Buffers;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Blocks.Devices;
using Holdfast.Linux.Native;
using static Holdfast.Blocks.Nbd.NbdProtocol;

namespace Holdfast.Blocks.Nbd;

/// <summary>A pipelined NBD client. After the connection ends, every request fails with EIO.</summary>
/// <remarks>A write that was sent ignores cancellation, so that it cannot take effect after it has returned.</remarks>
public sealed class NbdClient : IBlockDevice
{
    private const int MaxZeroBytes = 1 << 30;
    private const int BufferBytes = 32 << 10;
    private const int ReplyBytes = 16;

    private readonly NetworkStream _stream;
    private readonly SemaphoreSlim _sending = new(1);
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, Pending> _pending = [];
    private readonly Task _receiving;
    private ulong _lastCookie;
    private Exception? _closedBy;

    private NbdClient(NetworkStream stream, long length)
    {
        (_stream, Length) = (stream, length);
        _receiving = Task.Run(ReceiveAsync);
    }

    public long Length { get; }

    /// <exception cref="BlockDeviceException">The server is unreachable, or refused the export.</exception>
    public static async Task<NbdClient> ConnectAsync(string path, string export, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.SendBufferSize = NbdServer.SocketBufferBytes;
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            var stream = new NetworkStream(socket, ownsSocket: true);
            return new(stream, await NbdClientHandshake.RunAsync(stream, export, cancellationToken));
        }
        catch (Exception error)
        {
            socket.Dispose();
            if (error is SocketException or IOException or InvalidDataException)
                throw Disconnected(error);
            throw;
        }
    }

    public async ValueTask ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        for (var done = 0; done < buffer.Length; done += MaxPayloadBytes)
        {
            var part = buffer.Slice(done, Math.Min(MaxPayloadBytes, buffer.Length - done));
            var read = await SendAsync(NbdCommand.Read, offset + done, part.Length, default, part, cancellationToken);
            await using (
                cancellationToken.UnsafeRegister(static (read, token) => ((Pending)read!).Abandon(token), read)
            )
                await read.Task;
        }
    }

    public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        for (var done = 0; done < data.Length; done += MaxPayloadBytes)
        {
            var part = data.Slice(done, Math.Min(MaxPayloadBytes, data.Length - done));
            await (
                await SendAsync(NbdCommand.Write, offset + done, part.Length, part, default, cancellationToken)
            ).Task;
        }
    }

    public async ValueTask ZeroAsync(long offset, long length, CancellationToken cancellationToken)
    {
        for (var done = 0L; done < length; done += MaxZeroBytes)
        {
            var part = (int)Math.Min(MaxZeroBytes, length - done);
            await (
                await SendAsync(NbdCommand.WriteZeroes, offset + done, part, default, default, cancellationToken)
            ).Task;
        }
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken) =>
        await (await SendAsync(NbdCommand.Flush, 0, 0, default, default, cancellationToken)).Task;

    /// <summary>Closes the connection without a flush.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        await _receiving;
    }

    private static BlockDeviceException Disconnected(Exception cause) =>
        new(Errno.InputOutput, $"The NBD connection failed: {cause.Message}", cause);

    private async ValueTask<Pending> SendAsync(
        NbdCommand command,
        long offset,
        int length,
        ReadOnlyMemory<byte> payload,
        Memory<byte> destination,
        CancellationToken cancellationToken
    )
    {
        await _sending.WaitAsync(cancellationToken);
        var (pending, buffer) = (new Pending(destination), ArrayPool<byte>.Shared.Rent(BufferBytes));
        try
        {
            var request = new NbdRequest(0, command, ++_lastCookie, (ulong)offset, (uint)length);
            lock (_lock)
                _pending.Add(request.Cookie, _closedBy is null ? pending : throw Disconnected(_closedBy));

            var inline = Math.Min(payload.Length, BufferBytes - NbdRequest.Size);
            await _stream.WriteAsync(
                request.WriteTo(buffer).Bytes(payload.Span[..inline]).Written,
                CancellationToken.None
            );
            if (inline < payload.Length)
                await _stream.WriteAsync(payload[inline..], CancellationToken.None);
        }
        catch (Exception error) when (error is (IOException and not BlockDeviceException) or ObjectDisposedException)
        {
            await _stream.DisposeAsync(); // The receiving loop then fails every pending request.
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
            _sending.Release();
        }

        return pending;
    }

    private async Task ReceiveAsync()
    {
        Pending? current = null;
        try
        {
            var (input, header) = (new BufferedStream(_stream, BufferBytes), new byte[ReplyBytes]);
            while (true)
            {
                await input.ReadExactlyAsync(header);
                var fields = new NbdReader(header);
                var (magic, errno, cookie) = (fields.U32(), (int)fields.U32(), fields.U64());
                NbdReader.Require(magic == SimpleReplyMagic, "a reply with a wrong magic number");
                lock (_lock)
                    NbdReader.Require(_pending.Remove(cookie, out current), "a reply to no request");

                if (errno != 0)
                {
                    current!.TrySetException(new BlockDeviceException(errno, Marshal.GetPInvokeErrorMessage(errno)));
                    continue;
                }

                await input.ReadExactlyAsync(current!.ClaimDestination());
                current.TrySetResult();
            }
        }
        catch (Exception error)
        {
            await _stream.DisposeAsync();
            current?.TrySetException(Disconnected(error));
            lock (_lock)
            {
                _closedBy = error;
                foreach (var pending in _pending.Values)
                    pending.TrySetException(Disconnected(error));
            }
        }
    }

    /// <summary>A request that awaits its reply. Either the reply or a cancellation claims a read's buffer.</summary>
    private sealed class Pending(Memory<byte> destination)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private int _isClaimed;

        public Memory<byte> ClaimDestination() =>
            Interlocked.Exchange(ref _isClaimed, 1) == 0 ? destination : new byte[destination.Length];

        public void Abandon(CancellationToken token)
        {
            if (Interlocked.Exchange(ref _isClaimed, 1) == 0)
                TrySetCanceled(token);
        }
    }
}
