using System.Net.Sockets;

namespace Holdfast.Linux.Network;

/// <summary>Connections to Unix sockets.</summary>
public static class UnixSockets
{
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
