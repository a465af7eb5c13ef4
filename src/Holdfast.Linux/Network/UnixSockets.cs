using System.Net.Sockets;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Network;

/// <summary>Connections to Unix sockets.</summary>
public static class UnixSockets
{
    /// <summary>Creates two connected sockets, of which one can be sent to another process.</summary>
    public static unsafe (NetworkStream Own, SafeSocketHandle Other) CreatePair()
    {
        const int Unix = 1;
        const int Stream = 1;
        var pair = stackalloc int[2];
        if (LibC.socketpair(Unix, Stream | LibC.CloseOnExec, 0, pair) != 0)
            throw Errno.Failure("socketpair");
        var own = new Socket(new SafeSocketHandle(pair[0], ownsHandle: true));
        return (new(own, ownsSocket: true), new(pair[1], ownsHandle: true));
    }

    /// <summary>Creates a listener for another process. Its path stays when this process disposes of it.</summary>
    public static Socket ListenForOther(string path)
    {
        var (listener, bound) = (
            new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            $"{path}~"
        );
        try
        {
            File.Delete(bound);
            listener.Bind(new UnixDomainSocketEndPoint(bound));
            listener.Listen();
            File.Move(bound, path, overwrite: true);
            return listener;
        }
        catch (SocketException error)
        {
            listener.Dispose();
            throw new IOException($"{path} cannot be created: {error.Message}", error);
        }
    }

    /// <exception cref="IOException">Nothing accepts connections at the path.</exception>
    public static async Task<NetworkStream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new(socket, ownsSocket: true);
        }
        catch (Exception error)
        {
            socket.Dispose();
            if (error is SocketException)
                throw new IOException($"{path} does not accept connections: {error.Message}", error);
            throw;
        }
    }
}
