using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Volumes;
using Holdfast.Contracts.Volumes;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Volumes;

/// <summary>Serves the operations on cluster shared volumes, and configures their processes on this node.</summary>
internal sealed class VolumeFeature(NodeContext node, OperationsFeature operations, StatusFeature status)
    : IAgentFeature
{
    public void AddLoops(NodeLoops loops) =>
        loops.Add(
            "shared volume configuration",
            new VolumeConfigWriter(node.Name, node.Local.Keys, node.Options.RunDirectory, node.Feed, node.Time).RunAsync
        );

    public void MapEndpoints(NodeRoutes routes)
    {
        var service = new VolumeService(operations.Cluster, operations.Declaring, node.Journal);
        routes.Map(ClusterVolumeApi.List, _ => List());
        routes.Map(ClusterVolumeApi.Get, http => Describe(http.Role()));
        routes.Map(ClusterVolumeApi.Create, (http, request) =>
            service.CreateAsync(request, IsDryRun(http), http.RequestAborted)
        );
        routes.Map(ClusterVolumeApi.PreviewMaintenance, http => service.PreviewMaintenance(http.Role()));
        routes.Map(ClusterVolumeApi.StartMaintenance, http =>
            service.StartMaintenanceAsync(http.Role(), http.RequestAborted)
        );
        routes.Map(ClusterVolumeApi.EndMaintenance, http =>
            service.EndMaintenanceAsync(http.Role(), http.RequestAborted)
        );
    }

    private static bool IsDryRun(HttpContext http) => Booleans.Parse(http.Query("dryRun")) is true;

    private ClusterVolumeList List()
    {
        var (view, seen) = operations.Cluster.Situation();
        return new([.. view.Volumes().Select(volume => status.Report.Volume(view, seen, volume))]);
    }

    private ClusterVolume Describe(RoleName name)
    {
        var (view, seen) = operations.Cluster.Situation();
        return status.Report.Volume(view, seen, VolumeService.Find(view, name));
    }
}
