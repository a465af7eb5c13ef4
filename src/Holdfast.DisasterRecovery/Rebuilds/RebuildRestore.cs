using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.Store.Backup;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Restores a manifest's adapted configuration, through the operation of <c>cluster restore</c>.</summary>
internal static class RebuildRestore
{
    public static async Task<RestoreResponse> RunAsync(
        IClusterClient cluster,
        ClusterManifest manifest,
        RebuildMapping mapping,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var documents = await cluster.CallAsync(DocumentApi.List, cancellationToken);
        var vaults = documents.FirstOrDefault(document => document.Name == StoredVaults.Document)?.Value;
        var backup = new ConfigurationMapper(mapping).Map(BackupFile.Read(manifest.Configuration), vaults);
        var request = new RestoreRequest(BackupFile.Write(backup), dryRun, manifest.Keys.ClusterKey);
        return await cluster.CallAsync(ClusterApi.Restore, request, cancellationToken);
    }
}
