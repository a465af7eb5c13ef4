using System.Net.Sockets;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Transport;

/// <summary>The fastest stream for a volume's client and server. Its continuations must not block.</summary>
public sealed class SocketStream : DuplexStream
{
    private readonly Lock _lock = new();
    private readonly Socket _socket;
    private readonly long _id;
    private TaskCompletionSource? _readable;
    private TaskCompletionSource? _writable;

    /// <param name="socket">
    /// A connected socket, which the stream owns. After an asynchronous call, even one to connect, the runtime would
    /// watch it too and wake a thread for every message.
    /// </param>
    public SocketStream(Socket socket)
    {
        // TCP adjusts its buffer itself. A Unix socket's is too small for a frame, and the writer would wait often.
        if (socket.AddressFamily == AddressFamily.Unix)
            socket.SendBufferSize = Wire.MaxData;
        socket.Blocking = false;
        _socket = socket;
        _id = SocketPoller.Add(socket.SafeHandle, Wake);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var count = _socket.Receive(buffer.Span, SocketFlags.None, out var error);
            if (IsDone(error))
                return count;
            await Watch(ref _readable).WaitAsync(cancellationToken);
        }
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        while (!buffer.IsEmpty)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var count = _socket.Send(buffer.Span, SocketFlags.None, out var error);
            if (IsDone(error))
                buffer = buffer[count..];
            else
                await Watch(ref _writable).WaitAsync(cancellationToken);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            // A later wait finds the socket closed, and an earlier one is woken.
            lock (_lock)
                _socket.Dispose();
            SocketPoller.Remove(_id);
            _ = Task.Run(Wake);
        }

        base.Dispose(disposing);
    }

    private static bool IsDone(SocketError error)
    {
        if (error is SocketError.Success or SocketError.WouldBlock)
            return error == SocketError.Success;
        var cause = new SocketException((int)error);
        throw new IOException($"The connection failed: {cause.Message}.", cause);
    }

    private Task Watch(ref TaskCompletionSource? ready)
    {
        lock (_lock)
        {
            ready = new();
            var events = (_readable is null ? 0 : LibC.EpollIn) | (_writable is null ? 0 : LibC.EpollOut);
            SocketPoller.Watch(_socket.SafeHandle, _id, events);
            return ready.Task;
        }
    }

    // Both directions try again, and watch the socket again if they must.
    private void Wake()
    {
        TaskCompletionSource? readable;
        TaskCompletionSource? writable;
        lock (_lock)
            (readable, writable, _readable, _writable) = (_readable, _writable, null, null);
        writable?.SetResult();
        readable?.SetResult();
    }
}
