using Holdfast.Agent.Features;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Roles;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>Serves <see cref="DiskApi"/>.</summary>
internal sealed class DiskFeature(NodeContext node, RoleFeature roles, PeerFeature peers) : IAgentFeature
{
    public void MapEndpoints(NodeRoutes routes)
    {
        var (store, nodes) = (roles.Replicas.Services.Store, new ReplicaNodes(roles.Replicas, peers.Client));
        var disks = new DiskService(store, nodes, node.Time);
        nodes.MapEndpoints(routes);
        routes.Map(DiskApi.List, http => disks.ListAsync(http.RequestAborted));
        routes.Map(DiskApi.Get, http => disks.DescribeAsync(Name(http), http.RequestAborted));
        routes.Map(DiskApi.Verify, http => disks.VerifyAsync(Name(http), http.RequestAborted));
        routes.Map(DiskApi.Schedule, (http, body) => disks.ScheduleAsync(Name(http), body.Every, http.RequestAborted));
        routes.Map(DiskApi.Pause, http => disks.PauseAsync(Name(http), http.RequestAborted));
        routes.Map(DiskApi.Resume, http => disks.ResumeAsync(Name(http), http.RequestAborted));
        routes.Map(DiskApi.SetRate, (http, body) => disks.SetRateAsync(Name(http), body.Rate, http.RequestAborted));
        routes.Map(DiskApi.Repair, (http, body) => For(http).RepairAsync(Name(http), body.Node, http.RequestAborted));
        routes.Map(DiskApi.Delete, http => disks.DeleteAsync(Name(http), http.RequestAborted));

        // These finish even if the client goes away, so that no device is left half initialized.
        routes.Map(DiskApi.Create, (http, body) => Provisioner(http).CreateAsync(body, CancellationToken.None));
        routes.Map(DiskApi.Replace, (http, body) =>
            Provisioner(http).ReplaceAsync(Name(http), body, CancellationToken.None)
        );
        routes.Map(DiskApi.Grow, http => disks.GrowAsync(Name(http), CancellationToken.None));
        routes.Map(DiskApi.Promote, async (http, body) =>
        {
            var service = For(http);
            var message = await service.PromoteAsync(Name(http), body.Node, CancellationToken.None);
            if (!service.IsDryRun)
                node.Journal.Add("disk.promotion-forced", message);
            return message;
        });

        DiskProvisioner Provisioner(HttpContext http) => new(store, For(http), nodes, node.Time);

        DiskService For(HttpContext http) =>
            new(store, nodes, node.Time) { IsDryRun = Booleans.Parse(http.Query("dryRun")) is true };
    }

    private static string Name(HttpContext http) => NodeApi.Part(http, "disk");
}
