using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Logins;
using Holdfast.Agent.Looks;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Vaults;

/// <summary>Keeps the passwords and server credentials of vaults, and runs vault commands on a node for the management service.</summary>
internal sealed class VaultFeature(
    NodeContext node,
    OperationsFeature operations,
    MembershipFeature membership,
    PeerFeature peers
) : IAgentFeature
{
    public VaultLogins Logins { get; } =
        new(node.Local.RetryingRegistry, stop =>
            node.Local.Keys is null
                ? Task.FromResult((node.Local.SealingKey, 0L))
                : membership.ClusterKeys.CurrentAsync(stop)
        );

    private LocalHelpers Helpers =>
        new([Environment.ProcessPath!], node.Options.RunDirectory, Logins.FindAsync, node.Time)
        {
            Cache = JobFiles.Of(node.Options).OwnCache(),
        };

    /// <summary>Runs a query on the node in the request's path.</summary>
    public Task<byte[]> LookAtNodeAsync(HttpContext http, LookRequest request) =>
        LookAtNodeAsync(http, http.Node(), request);

    public Task<byte[]> LookAtNodeAsync(HttpContext http, NodeName name, LookRequest request) =>
        Remote(name) is var (peer, at) ? peer.LookAsync(at, request, http.RequestAborted) : LookAsync(http, request);

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(NodeVaultApi.PutLogin, PutLoginAsync);
        new SealedPasswordEndpoints(node.Local, Logins).Map(routes);
        routes.MapFile(NodeVaultApi.Look, LookAtNodeAsync);
        routes.MapFile(NodeVaultApi.ChangeVault, (http, request) =>
            Remote(http) is var (peer, at)
                ? peer.ActOnVaultAsync(at, request, http.RequestAborted)
                : ChangeVaultAsync(http, request)
        );
        routes.MapFile(NodeVaultApi.ChangeSnapshot, (http, request) =>
            Remote(http) is var (peer, at)
                ? peer.ActOnSnapshotAsync(at, Part(http, "snapshot"), request, http.RequestAborted)
                : ChangeSnapshotAsync(http, request)
        );
        routes.MapRaw(NodeVaultApi.Dump, async http =>
            await DumpAsync(http, await NodeRoutes.ReadAsync<DumpRequest>(http), Remote(http))
        );

        MapPeer<LookRequest>(routes, "POST /v1/peer/look", LookAsync);
        MapPeer<VaultActRequest>(routes, "POST /v1/peer/vault", ChangeVaultAsync);
        MapPeer<SnapshotActRequest>(routes, "POST /v1/peer/snapshots/{snapshot}", ChangeSnapshotAsync);
        routes.MapPeer("POST /v1/peer/dump", async http =>
            await DumpAsync(http, await BodyAsync(http, ApiJson.Default.DumpRequest), null)
        );
    }

    private static void MapPeer<T>(NodeRoutes routes, string route, Func<HttpContext, T, Task<byte[]>> handle) =>
        routes.MapPeer(route, http =>
            BytesAsync(http, async () => await handle(http, await BodyAsync(http, ContractJson.Of<T>())))
        );

    /// <summary>The node in the path; null when it is this one.</summary>
    private (PeerClient Peer, NodeRecord Node)? Remote(HttpContext http) => Remote(http.Node());

    private (PeerClient Peer, NodeRecord Node)? Remote(NodeName name)
    {
        var record = operations.Cluster.FindNode(name).Value;
        return peers.ClientFor(record) is { } peer ? (peer, record) : null;
    }

    private async Task<string> PutLoginAsync(HttpContext http, VaultLoginPut put)
    {
        await Logins.SetAsync(put.Vault ?? "", put.Login, http.RequestAborted);
        return $"The credentials for {put.Vault} were {(put.Login is null ? "removed" : "encrypted and saved")}.";
    }

    private Task<byte[]> LookAsync(HttpContext http, LookRequest request) =>
        new NodeLook(request, Helpers, View, node.Time, http.RequestAborted).RunAsync();

    private Task<byte[]> ChangeVaultAsync(HttpContext http, VaultActRequest request) =>
        VaultActs.HereAsync(request, Helpers, http.RequestAborted);

    private Task<byte[]> ChangeSnapshotAsync(HttpContext http, SnapshotActRequest request) =>
        SnapshotActs.HereAsync(
            Part(http, "snapshot"),
            request,
            Helpers,
            View,
            node.Time.GetUtcNow(),
            http.RequestAborted
        );

    private ClusterView View() => operations.Cluster.Situation().View;

    private Task DumpAsync(HttpContext http, DumpRequest request, (PeerClient, NodeRecord)? remote) =>
        FileAsync(http, begin =>
            remote is var (peer, at)
                ? peer.DumpAsync(at, request, begin, http.RequestAborted)
                : OwnCommand.PassAsync(
                    VaultActs.ArgumentsOf(request),
                    Logins,
                    Helpers.Cache,
                    begin,
                    http.RequestAborted
                )
        );
}
