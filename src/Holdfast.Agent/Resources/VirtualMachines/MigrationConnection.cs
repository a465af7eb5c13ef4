using System.Net.Sockets;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The TCP connection over which the source's qemu sends a guest.</summary>
/// <remarks>
/// The agent opens it and keeps a copy. On a connection of its own, qemu waits for the TLS handshake in its main loop,
/// without a time limit. A target that falls silent then stops the guest for good, and no QMP command can end the wait.
/// </remarks>
internal sealed class MigrationConnection : IDisposable
{
    private const int KeepAliveSeconds = 10;
    private const int KeepAliveProbes = 3;

    public Socket Socket { get; } = new(SocketType.Stream, ProtocolType.Tcp);

    public async Task OpenAsync(string address, int port, CancellationToken cancellationToken)
    {
        await Socket.ConnectAsync(address, port, cancellationToken);

        // These end a handshake with a lost target when the agent has restarted and no longer has its copy.
        Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
    }

    /// <summary>Ends the connection for qemu too. Otherwise it could not finish cancelling a pending handshake.</summary>
    public void Cut()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It was never opened, or the target has reset it.
        }
    }

    public void Dispose() => Socket.Dispose();
}
