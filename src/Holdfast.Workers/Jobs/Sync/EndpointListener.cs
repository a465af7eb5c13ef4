using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Remote;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Accepts a session's endpoints. It admits only the certificates in the current configuration, and holds at most one
/// connection for each endpoint.
/// </summary>
internal sealed class EndpointListener : IDisposable
{
    public const int MaxHandshakes = 64;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly PinnedTls _tls = new();
    private readonly Latest<ImmutableDictionary<string, Connection>> _connections = new();
    private readonly Lock _gate = new();
    private readonly List<Socket> _handshakes = [];
    private readonly Latest<SessionConfig> _config;
    private readonly TimeProvider _time;
    private readonly Socket _socket;

    /// <exception cref="HoldfastException">Code <c>sync.cannot-listen</c>.</exception>
    public EndpointListener(Latest<SessionConfig> config, TimeProvider time)
    {
        (_config, _time) = (config, time);
        _connections.Set(ImmutableDictionary<string, Connection>.Empty);
        _socket = Listen(config.Value.ListenAddress);
    }

    public string Fingerprint => _tls.Fingerprint;

    public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    public Task RunAsync(CancellationToken cancellationToken) =>
        TaskRace.RunAsync([AcceptAsync, CloseRevokedAsync], cancellationToken);

    /// <summary>Waits for a new connection from the endpoint. The caller disposes it.</summary>
    public async Task<Stream> TakeAsync(string endpoint, CancellationToken cancellationToken)
    {
        while (true)
        {
            var all = await _connections.WaitAsync(
                connections => connections.GetValueOrDefault(endpoint) is { IsTaken: false },
                cancellationToken
            );
            if (all[endpoint].TryTake())
                return all[endpoint].Stream;
        }
    }

    public async Task<RemoteEndpoint> ConnectAsync(string endpoint, CancellationToken cancellationToken) =>
        await RemoteEndpoint.ConnectAsync(
            await TakeAsync(endpoint, cancellationToken),
            new() { PeerName = endpoint, Time = _time },
            cancellationToken
        );

    public void Dispose()
    {
        _socket.Dispose();
        foreach (var connection in _connections.Value.Values)
            connection.Close();
        _tls.Dispose();
    }

    private static Socket Listen(string host)
    {
        for (var port = SyncSpec.FirstPort; ; port++)
        {
            Socket? socket = null;
            try
            {
                var address = IPAddress.TryParse(host, out var parsed) ? parsed : Dns.GetHostAddresses(host)[0];
                socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                socket.Bind(new IPEndPoint(address, port));
                socket.Listen();
                return socket;
            }
            catch (SocketException error)
            {
                socket?.Dispose();
                if (error.SocketErrorCode == SocketError.AddressAlreadyInUse && port < SyncSpec.LastPort)
                    continue;
                throw new HoldfastException(
                    ErrorKind.Unavailable,
                    "sync.cannot-listen",
                    $"The sync cannot listen on {host}: {error.Message}.",
                    $"Check the node's address, and free a TCP port from {SyncSpec.FirstPort} to {SyncSpec.LastPort}."
                );
            }
        }
    }

    private static string? NameOf(SessionConfig config, string fingerprint) =>
        config.Peers.FirstOrDefault(peer => peer.Fingerprint == fingerprint)?.Name;

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Socket socket;
            try
            {
                socket = await _socket.AcceptAsync(cancellationToken);
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptRetryDelay, _time, cancellationToken);
                continue;
            }

            lock (_gate)
            {
                // Closing the oldest keeps idle clients from locking the endpoints out.
                if (_handshakes.Count == MaxHandshakes)
                {
                    _handshakes[0].Dispose();
                    _handshakes.RemoveAt(0);
                }

                _handshakes.Add(socket);
            }

            _ = AdmitAsync(socket, cancellationToken);
        }
    }

    private async Task AdmitAsync(Socket socket, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(HandshakeTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        SslStream? stream = null;
        try
        {
            stream = await _tls.AcceptAsync(new NetworkStream(socket, ownsSocket: true), either.Token);
            var fingerprint = PinnedTls.FingerprintOf(stream.RemoteCertificate!);

            // A worker that has just started is often here before its fingerprint has passed through the store.
            await _config.WaitAsync(config => NameOf(config, fingerprint) is not null, either.Token);
            lock (_gate)
            {
                if (_handshakes.Remove(socket) && NameOf(_config.Value, fingerprint) is { } name)
                {
                    // An endpoint dials again only after it has given up its previous connection.
                    _connections.Value.GetValueOrDefault(name)?.Close();
                    _connections.Set(_connections.Value.SetItem(name, new(fingerprint, socket, stream)));
                    return;
                }
            }
        }
        catch (Exception error)
            when (error
                    is IOException
                        or AuthenticationException
                        or OperationCanceledException
                        or ObjectDisposedException
            )
        {
            // Not one of the endpoints. If it was, it reports the failure itself.
        }

        lock (_gate)
            _handshakes.Remove(socket);
        stream?.Dispose();
        socket.Dispose();
    }

    // A machine that lost power sends no reset, so the move of its role is the first sign that a connection is dead.
    private async Task CloseRevokedAsync(CancellationToken cancellationToken)
    {
        SessionConfig? seen = null;
        while (true)
        {
            seen = await _config.WaitAsync(config => !ReferenceEquals(config, seen), cancellationToken);
            lock (_gate)
            {
                foreach (var (name, connection) in _connections.Value)
                {
                    if (NameOf(_config.Value, connection.Fingerprint) == name)
                        continue;
                    connection.Close();
                    _connections.Set(_connections.Value.Remove(name));
                }
            }
        }
    }

    private sealed record Connection(string Fingerprint, Socket Socket, SslStream Stream)
    {
        private volatile bool _isTaken;

        public bool IsTaken => _isTaken;

        public bool TryTake() => !Interlocked.Exchange(ref _isTaken, true);

        /// <summary>Fails all pending and later I/O. Whoever took the stream still disposes it.</summary>
        public void Close()
        {
            Socket.Dispose();
            if (TryTake())
                Stream.Dispose();
        }
    }
}
