using System.Net.Security;
using System.Net.Sockets;
using Holdfast.Hosting;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The encrypted connection of a live migration, which the agent relays to its qemu.</summary>
/// <remarks>qemu could encrypt it too, but would need the node's key, and with it control over the cluster.</remarks>
internal sealed class MigrationConnection : IDisposable
{
    private const int KeepAliveSeconds = 10;
    private const int KeepAliveProbes = 3;

    private readonly SslStream _tls;
    private NetworkStream? _qemu;

    private MigrationConnection(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        _tls = new(new NetworkStream(socket, ownsSocket: true));
    }

    public static async Task<MigrationConnection> OpenAsync(
        string address,
        int port,
        MigrationTls tls,
        CancellationToken cancellationToken
    )
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, port, cancellationToken);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        return await SecureAsync(socket, stream =>
            stream.AuthenticateAsClientAsync(tls.ForSource(), cancellationToken)
        );
    }

    public static Task<MigrationConnection> AcceptAsync(
        Socket socket,
        MigrationTls tls,
        CancellationToken cancellationToken
    ) =>
        SecureAsync(socket, stream =>
            stream.AuthenticateAsServerAsync((_, hello, _, _) => new(tls.ForTarget(hello)), null, cancellationToken)
        );

    /// <summary>Begins to relay, and returns the socket for qemu. It ends when the connection does.</summary>
    public SafeSocketHandle Relay()
    {
        (_qemu, var other) = UnixSockets.CreatePair();
        _ = RelayAsync(_qemu);
        return other;
    }

    public void Dispose()
    {
        _qemu?.Dispose();
        _tls.Dispose();
    }

    private static async Task<MigrationConnection> SecureAsync(Socket socket, Func<SslStream, Task> authenticate)
    {
        var connection = new MigrationConnection(socket);
        try
        {
            await authenticate(connection._tls);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private async Task RelayAsync(NetworkStream qemu)
    {
        await using (qemu)
            await StreamRelay.RunAsync(qemu, _tls, CancellationToken.None);
    }
}
