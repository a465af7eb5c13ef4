using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Planning;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Operations;

/// <summary>Changes the cluster's configuration and the desired state of its roles.</summary>
internal sealed class OperationsFeature(NodeContext node, PlanningFeature planning, PeerFeature peers) : IAgentFeature
{
    public ClusterOperations Cluster { get; } =
        new(node.Name, node.Local.RetryingRegistry, node.Feed, planning.Planner, node.Journal, node.Time);

    public WriteBackOperations WriteBacks => field ??= new(Cluster, node.Time);

    public BusyDiskCheck BusyDisks => field ??= new(Cluster, node.Leash, peers.ClientFor, node.Journal, node.Time);

    public Declaring Declaring =>
        field ??= new(
            node.Name,
            Cluster,
            node.Leash,
            peers.Client ?? (IPeers)LonelyPeers.Instance,
            peers.Client,
            node.Options.JudgeJob
        );

    public void MapEndpoints(NodeRoutes routes)
    {
        var declaring = Declaring;
        PostgresVersions.MapEndpoints(routes);
        CpuModelChoice.MapEndpoints(routes);
        BusyDisks.MapEndpoints(routes);
        routes.Map(ClusterApi.Apply, (http, yaml) =>
            declaring.ApplyAsync(yaml, Booleans.Parse(http.Query("dryRun")) is true, http.RequestAborted)
        );
        routes.Map(ClusterApi.Stop, http => Cluster.SetStoppedAsync(true, http.RequestAborted));
        routes.Map(ClusterApi.Start, http => Cluster.SetStoppedAsync(false, http.RequestAborted));
        routes.Map(ClusterApi.StartMaintenance, (http, request) => MaintainAsync(null, request, http.RequestAborted));
        routes.Map(ClusterApi.EndMaintenance, http => Cluster.EndMaintenanceAsync(null, http.RequestAborted));

        routes.Map(RoleApi.Delete, http => Cluster.DeleteRoleAsync(http.Role(), http.RequestAborted));
        routes.Map(RoleApi.Move, MoveAsync);
        routes.Map(RoleApi.Failback, FailbackAsync);
        routes.Map(RoleApi.Stay, http => Cluster.FailbackAsync(http.Role(), stay: true, http.RequestAborted));
        routes.Map(RoleApi.Start, http => Cluster.StartAsync(http.Role(), http.RequestAborted));
        routes.Map(RoleApi.Stop, http => Cluster.StopAsync(http.Role(), http.RequestAborted));
        routes.Map(RoleApi.StartMaintenance, (http, request) =>
            MaintainAsync(http.Role(), request, http.RequestAborted)
        );
        routes.Map(RoleApi.EndMaintenance, http => Cluster.EndMaintenanceAsync(http.Role(), http.RequestAborted));

        routes.Map(RoleApi.AddResource, (http, yaml) =>
            declaring.AddResourceAsync(http.Role(), yaml, http.RequestAborted)
        );
        routes.Map(RoleApi.UseNetworkName, http =>
            declaring.UseNetworkNameAsync(http.Role(), Resource(http), http.RequestAborted)
        );
        routes.Map(RoleApi.OnlineResource, http =>
            ChangeAsync(http, r => r with { Desired = DesiredState.Online }, "is set to online")
        );
        routes.Map(RoleApi.OfflineResource, http =>
            ChangeAsync(http, r => r with { Desired = DesiredState.Offline }, "is set to offline")
        );
        routes.Map(RoleApi.PreviewAcceptData, http =>
        {
            var request = new AcceptDataRequest(
                http.Query("node"),
                Booleans.Parse(http.Query("keep")) is true,
                http.Query("uuid")
            );
            var (_, change) = DataAcceptance.Plan(
                Cluster.CurrentSituation().View,
                http.Role(),
                Resource(http),
                request
            );
            return new Done($"{change} Clients and backups would use that data.");
        });
        routes.Map(RoleApi.AcceptData, (http, request) =>
            Cluster.AcceptDataAsync(http.Role(), Resource(http), request, http.RequestAborted)
        );
        routes.Map(RoleApi.RestartResource, http =>
            ChangeAsync(http, r => r with { RestartRequests = r.RestartRequests + 1 }, "will restart")
        );

        routes.MapPeer(
            "POST /v1/peer/check",
            () => PeerJson.Default.IReadOnlyListSpecProblem,
            async http => await declaring.CheckHereAsync(await TextAsync(http), http.RequestAborted)
        );
    }

    private static ResourceName Resource(HttpContext http) => new(Part(http, "resource"));

    // The check may end the caller's own shell, which must not cancel the move.
    private async Task<string> MoveAsync(HttpContext http, MoveRequest move)
    {
        var (role, to) = (http.Role(), move.To is null ? (NodeName?)null : new NodeName(move.To));
        await BusyDisks.BeforeMoveAsync(http, (view, seen) => Planner.PlanMove(view, seen, role, to));
        return await Cluster.MoveAsync(role, to, CancellationToken.None);
    }

    private async Task<string> FailbackAsync(HttpContext http)
    {
        var role = http.Role();
        await BusyDisks.BeforeMoveAsync(http, (view, seen) => Planner.PlanFailback(view, seen, role));
        return await Cluster.FailbackAsync(role, stay: false, CancellationToken.None);
    }

    private Task<string> MaintainAsync(
        RoleName? role,
        MaintenanceRequest request,
        CancellationToken cancellationToken
    ) =>
        Cluster.MaintainAsync(
            role,
            TimeSpan.FromSeconds(Math.Clamp(request.Seconds, 0, 1e9)),
            request.Reason,
            cancellationToken
        );

    private async Task<string> ChangeAsync(HttpContext http, Func<ResourceSpec, ResourceSpec> change, string outcome)
    {
        var (role, resource) = (http.Role(), Resource(http));
        await Cluster.UpdateResourceAsync(role, resource, change, http.RequestAborted);
        var message = $"{resource} of role {role} {outcome}.";
        node.Journal.Add("resource.asked", message, role.Value, resource.Value);
        return message;
    }
}
