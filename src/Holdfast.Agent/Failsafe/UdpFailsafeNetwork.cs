using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Failsafe;

/// <summary>
/// Carries failsafe requests over UDP on the node API's port number. TCP would still be backing off when the network
/// returns (ADR 53). Each network has its own socket, so a dead one cannot fill the other's send buffer.
/// </summary>
internal sealed class UdpFailsafeNetwork(NodeName self, Func<NodeName, NodeRecord?> findNode, ClusterClock time)
    : IFailsafeNetwork,
        IDisposable
{
    /// <summary>The networks are numbered: 0 joins the nodes' addresses, 1 their second addresses.</summary>
    public const int Networks = 2;

    /// <summary>The size of a receive buffer.</summary>
    public const int MaxDatagramBytes = 1200;

    private readonly Socket?[] _sockets = new Socket?[Networks];
    private readonly ConcurrentDictionary<(Guid Id, string Peer), TaskCompletionSource<PromiseAnswer>> _pending = new();

    /// <summary>Gets or sets the signing key. Nothing is sent or accepted without one.</summary>
    public byte[]? Key { get; set; }

    /// <summary>Gets or sets what answers requests.</summary>
    public Func<NodeName, FailsafeRequest, PromiseAnswer> Handler { get; set; } = (_, _) => PromiseAnswer.None;

    /// <summary>Returns where a node listens on a network; null when it has no address there.</summary>
    public static IPEndPoint? EndpointOf(NodeRecord? node, int network) =>
        node is not null
        && IPAddress.TryParse(network == 0 ? node.Address : node.Settings?.SecondAddress, out var address)
            ? new(address, node.ApiPort)
            : null;

    /// <summary>Listens on this node's current address on a network. Returns false when it has none.</summary>
    /// <exception cref="SocketException">The address is not on this machine, or the port is in use.</exception>
    public bool EnsureListening(int network)
    {
        var endpoint = EndpointOf(findNode(self), network);
        if (Equals(endpoint, _sockets[network]?.LocalEndPoint))
            return endpoint is not null;
        Interlocked.Exchange(ref _sockets[network], null)?.Dispose();
        if (endpoint is null)
            return false;

        var socket = new Socket(endpoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            socket.Bind(endpoint);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }

        _sockets[network] = socket;
        _ = ReceiveAsync(socket, endpoint);
        return true;
    }

    /// <inheritdoc/>
    public Task<PromiseAnswer> AskAsync(
        NodeName peer,
        FailsafeRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => AskAsync(peer, request, Enumerable.Range(0, Networks), timeout, cancellationToken);

    /// <summary>Whether a node answers on one network.</summary>
    public async Task<bool> PingAsync(
        NodeName peer,
        int network,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        await AskAsync(peer, new(FailsafeRequestKind.Ping), [network], timeout, cancellationToken)
        == PromiseAnswer.Granted;

    public void Dispose()
    {
        foreach (var socket in _sockets)
            socket?.Dispose();
    }

    private async Task<PromiseAnswer> AskAsync(
        NodeName peer,
        FailsafeRequest request,
        IEnumerable<int> networks,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var datagram = new FailsafeDatagram(Guid.NewGuid(), self.Value, peer.Value, request, PromiseAnswer.None);
        var answer = _pending[(datagram.Id, datagram.To)] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            foreach (var network in networks)
                Send(_sockets[network], datagram, EndpointOf(findNode(peer), network));
            return await answer.Task.WaitAsync(timeout, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return PromiseAnswer.None;
        }
        finally
        {
            _pending.TryRemove((datagram.Id, datagram.To), out _);
        }
    }

    private void Send(Socket? socket, FailsafeDatagram datagram, EndPoint? target)
    {
        if (socket is null || target?.AddressFamily != socket.AddressFamily || Key is not { } key)
            return;
        try
        {
            socket.SendTo(datagram.Encode(key), target);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The same as a lost datagram: the request times out.
        }
    }

    private async Task ReceiveAsync(Socket socket, IPEndPoint local)
    {
        var buffer = new byte[MaxDatagramBytes];
        while (true)
        {
            try
            {
                var received = await socket.ReceiveFromAsync(buffer.AsMemory(), local, CancellationToken.None);
                if (
                    Key is { } key
                    && FailsafeDatagram.Decode(buffer.AsSpan(0, received.ReceivedBytes), key) is { } datagram
                )
                    Handle(socket, datagram, received.RemoteEndPoint);
            }
            catch (SocketException)
            {
                // Concerns one datagram only. A closed socket throws the other exception next.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private void Handle(Socket socket, FailsafeDatagram datagram, EndPoint sender)
    {
        if (datagram.To != self.Value || !EntityName.IsValid(datagram.From))
            return;
        if (datagram.Request is { } request)
        {
            var answer = Handler(new(datagram.From), request);
            Send(
                socket,
                new(datagram.Id, self.Value, datagram.From, null, answer) { SystemTime = time.SystemTime },
                sender
            );
        }
        else if (_pending.TryGetValue((datagram.Id, datagram.From), out var pending))
        {
            if (datagram.SystemTime is { } peerTime)
                time.Observe(new(datagram.From), peerTime);
            pending.TrySetResult(datagram.Answer);
        }
    }
}
