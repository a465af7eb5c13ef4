using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Hosting;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>Sends a request to a sync worker on any node, through that node's agent.</summary>
internal sealed class WorkerClient(
    LocalWorkers local,
    ClusterFeed feed,
    ClusterOperations cluster,
    Func<NodeRecord, PeerClient?> clientFor
)
{
    private const string Root = "v1/peer/sync-workers";

    public void MapEndpoints(NodeRoutes routes) =>
        routes.MapPeer(
            $"POST /{Root}/{{worker}}",
            () => SyncProtocolJson.Default.SyncReply,
            async http =>
            {
                var request = await NodeApi.BodyAsync(http, SyncProtocolJson.Default.SyncRequest);
                await feed.RefreshAsync(http.RequestAborted);
                return await local.RequestAsync(NodeApi.Part(http, "worker"), request, http.RequestAborted);
            }
        );

    public async Task<SyncReply> SendAsync(
        NodeName node,
        string worker,
        SyncRequest request,
        CancellationToken cancellationToken
    )
    {
        var record = cluster.FindNode(node).Value;
        if (clientFor(record) is not { } peer)
            return await local.RequestAsync(worker, request, cancellationToken);
        var json = SyncProtocolJson.Default;
        var reply = await peer.PostForBytesAsync(
            record,
            $"{Root}/{worker}",
            request,
            json.SyncRequest,
            cancellationToken
        );
        return JsonSerializer.Deserialize(reply, json.SyncReply)!;
    }
}
