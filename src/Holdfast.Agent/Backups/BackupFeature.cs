using Holdfast.Agent.Features;
using Holdfast.Agent.Operations;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Backup;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Backups;

/// <summary>Backs up and restores the cluster's configuration.</summary>
internal sealed class BackupFeature(NodeContext node, OperationsFeature operations) : IAgentFeature
{
    private readonly ClusterBackups _backups = new(
        node.Local,
        operations.Cluster,
        operations.Declaring,
        node.Journal,
        node.Time
    );

    public void AddLoops(NodeLoops loops)
    {
        if (!node.Local.Identity.Client)
            loops.Add(
                "daily configuration backup",
                new BackupKeeper(
                    node.Name,
                    node.Registry.Store,
                    node.Options.StateDirectory,
                    node.Journal,
                    node.Time
                ).RunAsync
            );
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.MapRaw(ClusterApi.Backup, http => BytesAsync(http, () => _backups.TakeAsync(http.RequestAborted)));
        routes.MapRaw(ClusterApi.Restore, http =>
            AnswerAsync(http, ApiJson.Default.RestoreResponse, () => RestoreAsync(http))
        );
    }

    private async Task<RestoreResponse> RestoreAsync(HttpContext http)
    {
        AllowBody(http, BackupFile.LargestBytes * 2); // It is sent as base64.
        return await _backups.RestoreAsync(await NodeRoutes.ReadAsync<RestoreRequest>(http), http.RequestAborted);
    }
}
