using System.Net;
using System.Net.Sockets;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>The port on which the target of a live migration waits for its source.</summary>
internal sealed class MigrationListener(string address, TimeProvider time) : IDisposable
{
    private const int FirstPort = 7800;
    private const int LastPort = 7899;

    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(30);

    private readonly TcpListener _listener = Listen(IPAddress.Parse(address));

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Returns the source's connection. Any other is reported and closed.</summary>
    public async Task<MigrationConnection> AcceptAsync(
        MigrationTls tls,
        Action<string> reportRefused,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var socket = await _listener.AcceptSocketAsync(cancellationToken);
            var client = socket.RemoteEndPoint;
            using var timeout = new CancellationTokenSource(HandshakeLimit, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                return await MigrationConnection.AcceptAsync(socket, tls, either.Token);
            }
            catch (Exception error) // SslStream throws various types for a malformed ClientHello.
            {
                cancellationToken.ThrowIfCancellationRequested();
                reportRefused($"the TLS handshake with {client} failed: {error.Message}");
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    private static TcpListener Listen(IPAddress address)
    {
        for (var port = FirstPort; port <= LastPort; port++)
        {
            var listener = new TcpListener(address, port);
            try
            {
                listener.Start();
                return listener;
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                listener.Dispose();
            }
        }

        throw ResourceFailure.Of("start-failed", $"all ports from {FirstPort} to {LastPort} are in use");
    }
}
