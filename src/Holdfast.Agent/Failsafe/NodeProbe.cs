using System.Net;
using System.Net.Sockets;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Failsafe;

/// <summary>A running agent, and the address at which it answered.</summary>
internal sealed record NodeSighting(NodeRecord Node, IPAddress Address, bool HasQuorum);

/// <summary>
/// Asks nodes at all their addresses whether they run, before a command treats them as lost. It has its own sockets,
/// because an agent that started without the store has no failsafe sockets.
/// </summary>
/// <param name="self">The asking node.</param>
/// <param name="clusterKey">Loads the cluster key; returns null with the embedded store.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class NodeProbe(NodeName self, Func<byte[]?> clusterKey, TimeProvider time)
{
    private const int Attempts = 6;
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns the other members and witnesses among <paramref name="nodes"/> that answer.</summary>
    public async Task<IReadOnlyList<NodeSighting>> FindAsync(
        IEnumerable<NodeRecord> nodes,
        CancellationToken cancellationToken
    )
    {
        if (clusterKey() is not { } secret)
            return [];
        var key = FailsafeDatagram.DeriveKey(secret);
        var sightings = await Task.WhenAll(
            from node in nodes
            where node.Name != self && node.Kind != NodeKind.Client
            from network in Enumerable.Range(0, UdpFailsafeNetwork.Networks)
            let endpoint = UdpFailsafeNetwork.EndpointOf(node, network)
            where endpoint is not null
            select AskAsync(node, endpoint, key, cancellationToken)
        );
        return
        [
            .. sightings
                .OfType<NodeSighting>()
                .OrderByDescending(sighting => sighting.HasQuorum)
                .DistinctBy(sighting => sighting.Node.Name),
        ];
    }

    private async Task<NodeSighting?> AskAsync(
        NodeRecord node,
        IPEndPoint endpoint,
        byte[] key,
        CancellationToken cancellationToken
    )
    {
        var request = new FailsafeDatagram(
            Guid.NewGuid(),
            self.Value,
            node.Name.Value,
            new(FailsafeRequestKind.Quorum),
            PromiseAnswer.None
        );
        var buffer = new byte[UdpFailsafeNetwork.MaxDatagramBytes];
        try
        {
            using var socket = new Socket(endpoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            await socket.ConnectAsync(endpoint, cancellationToken);
            for (var attempt = 0; attempt < Attempts; attempt++)
            {
                using var timeout = new CancellationTokenSource(AttemptTimeout, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
                try
                {
                    await socket.SendAsync(request.Encode(key), either.Token);
                    var length = await socket.ReceiveAsync(buffer, either.Token);
                    if (
                        FailsafeDatagram.Decode(buffer.AsSpan(0, length), key) is { Request: null } answer
                        && answer.Id == request.Id
                    )
                        return new(node, endpoint.Address, answer.Answer == PromiseAnswer.StoreAvailable);
                }
                catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
                {
                    // The request or its answer may have been lost.
                }
            }
        }
        catch (SocketException)
        {
            // No route, or nothing listens there.
        }

        return null;
    }
}
