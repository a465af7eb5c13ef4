using Holdfast.Agent.Access;
using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Membership;

/// <summary>The requests with which a node joins the cluster, or its etcd member joins again.</summary>
internal sealed class JoinEndpoints(ClusterFeed feed, Admission admission, EventJournal journal)
{
    public void Map(NodeRoutes routes)
    {
        routes.Map(ClusterApi.CreateJoinToken, (http, request) =>
            admission.IssueTokenAsync(TimeSpan.FromSeconds(request.LifetimeSeconds), http.RequestAborted)
        );
        routes.MapPeer("GET /v1/peer/authority", http =>
            http.Response.WriteAsync(admission.AuthorityPem(http.Request.Query["fingerprint"]), http.RequestAborted)
        );
        routes.MapPeer("POST /v1/peer/join", () => PeerJson.Default.PeerJoinResponse, JoinAsync);
        routes.MapPeer("POST /v1/peer/promote", http => DoneAsync(http, () => PromoteAsync(http)));
        routes.MapPeer("POST /v1/peer/rejoin", () => PeerJson.Default.PeerRejoinResponse, RejoinAsync);
    }

    private async Task<PeerJoinResponse> JoinAsync(HttpContext http)
    {
        var request = await BodyAsync(http, PeerJson.Default.PeerJoinRequest);
        var admitted = await admission.AdmitAsync(request, http.RequestAborted);
        journal.Add("node.joined", $"Node {request.Node} at {request.Address} joined the cluster.");
        return admitted;
    }

    private async Task<string> PromoteAsync(HttpContext http)
    {
        var node = (await BodyAsync(http, PeerJson.Default.PeerPromoteRequest)).Node;
        await admission.PromoteAsync(new NodeName(node), http.RequestAborted);
        return $"Node {node} is now a voter.";
    }

    private async Task<PeerRejoinResponse> RejoinAsync(HttpContext http)
    {
        var named = (await BodyAsync(http, PeerJson.Default.PeerPromoteRequest)).Node;

        // A node may reset only its own member: another's copy may be the one that the quorum needs.
        if (Gate.NodeOf(feed.Current?.View, http.Connection.ClientCertificate) is not { } node || node.Value != named)
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "node.not-itself",
                $"Only node {named} itself can reset its etcd member."
            );
        var response = await admission.RejoinAsync(node, http.RequestAborted);
        journal.Add(
            "node.rejoined",
            $"The etcd member of node {node} is being reinitialized because its data was lost or stale."
        );
        return response;
    }
}
