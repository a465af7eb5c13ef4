using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Inventory;

namespace Holdfast.Workers.Machines;

/// <summary>Lists this machine's volumes and the cluster's shared ones.</summary>
internal static class VolumeListing
{
    private const string ByGuid = "UUID=";

    public static HelperHandler[] Handlers() => [ListingHelpers.ListVolumes.HandledBy(HandleAsync)];

    public static async Task<MachineVolumes> ReadAsync(
        IClusterClient agent,
        TimeProvider time,
        CancellationToken stop
    ) => await VolumeReader.ReadAsync(await SharedAsync(agent, stop), time, stop);

    private static async Task<VolumeInventory> HandleAsync(
        LocalAgentRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        using var agent = new NodeApiClient(new(request.RunDirectory), context.Time);
        var volumes = JsonSerializer.SerializeToElement(
            await ReadAsync(agent, context.Time, stop),
            VolumesJson.Default.MachineVolumes
        );
        return new(volumes.GetProperty("local"), volumes.GetProperty("shared"));
    }

    // The agent knows of them; a machine without one, or without a cluster, has none.
    private static async Task<IReadOnlyList<SharedVolumeFacts>> SharedAsync(
        IClusterClient agent,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return [.. (await agent.CallAsync(AgentApi.ListSharedVolumes, cancellationToken)).Select(FactsOf)];
        }
        catch (HoldfastException nobody)
            when (nobody.Code is "agent.not-running" or "agent.forbidden" or "access.denied" or "node.unconfigured")
        {
            return [];
        }
    }

    private static SharedVolumeFacts FactsOf(SharedVolumeInfo told) =>
        new()
        {
            Id = told.Id,
            Name = told.Id,
            Cluster = told.Cluster,
            FileSystemGuid = told.Device.StartsWith(ByGuid, StringComparison.OrdinalIgnoreCase)
                ? told.Device[ByGuid.Length..]
                : "",
            Device = told.Device.StartsWith('/') ? told.Device : null,
            Target = told.Target,
            DiskTarget = told.DiskTarget,
            Status = told.Status switch
            {
                SharedVolumePlace.AttachedHere => SharedVolumeStatus.AttachedHere,
                SharedVolumePlace.OnlineElsewhere => SharedVolumeStatus.OnlineElsewhere,
                SharedVolumePlace.Online => SharedVolumeStatus.Online,
                SharedVolumePlace.Maintenance => SharedVolumeStatus.Maintenance,
                _ => SharedVolumeStatus.Offline,
            },
            Owner = told.Owner,
            LastOnline = told.LastOnline,
            LastAttached = told.LastAttached,
            Fault = told.Fault,
            BackupState = told.BackupState,
            LastBackupHere = told.LastBackupHere,
            LastBackup = told.LastBackup,
        };
}
