using Holdfast.Agent.Features;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Peers;

/// <summary>The connections to the other nodes. They are null with the embedded store, which has no peers.</summary>
internal sealed class PeerFeature(NodeContext node) : IAgentFeature, IDisposable
{
    public PeerClient? Client { get; } = Connect(node, PeerClient.InquiryLimit);

    /// <summary>Gets a client with a short timeout, for questions that delay a takeover.</summary>
    public PeerClient? TakeoverClient { get; } = Connect(node, PeerClient.TakeoverLimit);

    /// <summary>The client to reach a node with; null when it is this node.</summary>
    public PeerClient? ClientFor(NodeRecord other) => other.Name == node.Name ? null : Client;

    public void Dispose()
    {
        Client?.Dispose();
        TakeoverClient?.Dispose();
    }

    private static PeerClient? Connect(NodeContext node, TimeSpan limit) =>
        node.Local.Keys is { } keys
            ? new PeerClient(node.Name, keys, () => node.Feed.Current, node.Clock, limit)
            : null;
}
