using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Recoveries;

/// <summary>Calls <see cref="LocalRecoveries"/> on any node, and serves it to the others.</summary>
internal sealed class RecoveryNodes(
    LocalRecoveries local,
    ClusterOperations cluster,
    Func<NodeRecord, PeerClient?> clientFor
)
{
    private const string Root = "v1/peer/recoveries";

    private static RecoveryPeerJson Json => RecoveryPeerJson.Default;

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.MapPeer($"GET /{Root}", () => Json.NodeRecoveries, http => local.ListAsync(http.RequestAborted));
        Map("command", Json.NodeCommand, (http, body) => local.SendAsync(body, http.RequestAborted));
        Map("backup", Json.NodeBackup, (_, body) => local.StartBackupAsync(body));
        Map("discard", Json.NodeDiscard, (http, body) => local.DiscardAsync(body, http.RequestAborted));
        routes.MapPeer(
            $"POST /{Root}/users",
            () => Json.DirectoryUserArray,
            async http => await LocalRecoveries.FindUsersAsync(await NodeApi.BodyAsync(http, Json.NodeUsage))
        );

        void Map<TBody, T>(string name, JsonTypeInfo<TBody> type, Func<HttpContext, TBody, Task<T>> handle) =>
            routes.MapPeer($"POST /{Root}/{name}", ContractJson.Of<T>, async http =>
                await handle(http, await NodeApi.BodyAsync(http, type))
            );
    }

    /// <summary>Returns null if the node does not answer.</summary>
    public async Task<NodeRecoveries?> TryListAsync(string node, CancellationToken cancellationToken)
    {
        var record = cluster.FindNode(new NodeName(node)).Value;
        return clientFor(record) is { } peer
            ? await peer.TryAskAsync(record, Root, Json.NodeRecoveries, PeerClient.InquiryLimit, cancellationToken)
            : await local.ListAsync(cancellationToken);
    }

    public Task<RecoveryReply> SendAsync(RecoveryInfo recovery, RecoveryCommand command, CancellationToken token)
    {
        var body = new NodeCommand(recovery.RequireRunning().Id, command);
        return CallAsync(recovery.Node!, "command", body, Json.NodeCommand, () => local.SendAsync(body, token), token);
    }

    public Task<RecoveryBackup> StartBackupAsync(
        RecoveryInfo recovery,
        BackupDiskRequest request,
        CancellationToken token
    )
    {
        var body = new NodeBackup(recovery.RequireRunning().Id, request.Disk, request.ContinueChain);
        return CallAsync(recovery.Node!, "backup", body, Json.NodeBackup, () => local.StartBackupAsync(body), token);
    }

    public Task<Done> DiscardAsync(string node, NodeDiscard body, CancellationToken token) =>
        CallAsync(node, "discard", body, Json.NodeDiscard, () => local.DiscardAsync(body, token), token);

    public async Task<DirectoryUser[]> FindUsersAsync(string node, NodeUsage body, CancellationToken token)
    {
        var record = cluster.FindNode(new NodeName(node)).Value;
        if (clientFor(record) is not { } peer)
            return await LocalRecoveries.FindUsersAsync(body);
        var answer = await peer.PostForBytesAsync(record, $"{Root}/users", body, Json.NodeUsage, token);
        return JsonSerializer.Deserialize(answer, Json.DirectoryUserArray)!;
    }

    private async Task<T> CallAsync<TBody, T>(
        string node,
        string name,
        TBody body,
        JsonTypeInfo<TBody> type,
        Func<Task<T>> here,
        CancellationToken cancellationToken
    )
    {
        var record = cluster.FindNode(new NodeName(node)).Value;
        if (clientFor(record) is not { } peer)
            return await here();
        var answer = await peer.PostForBytesAsync(record, $"{Root}/{name}", body, type, cancellationToken);
        return JsonSerializer.Deserialize(answer, ContractJson.Of<T>())!;
    }
}
