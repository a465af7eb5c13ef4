using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.DisasterRecovery.Manifests;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Inspects the repaired disk of one volume, from the appliance and the nodes. It changes nothing.</summary>
/// <param name="owners">The possible owners of the volume's role.</param>
internal sealed class FailbackSurvey(
    DisasterRecoveryContext context,
    ClusterRoles cluster,
    ClusterLayout layout,
    IReadOnlyList<string> owners
)
{
    public async Task<RepairedVolume> InspectAsync(VolumeFailback failback, bool isDeviceNamed, CancellationToken stop)
    {
        var standIn = failback.StandIn;
        var role = (await cluster.ReadDiskAsync(standIn.Volume, stop)).Summary;
        RepairedVolume volume;
        try
        {
            var served = (await new StandInTarget(context, standIn).Mirror.ReadAsync(stop)).RequireRunning();
            volume = DiskSource.Parse(failback.Target) is DiskSource.Replicated(var name)
                ? await InspectReplicatedAsync(failback, name, stop)
                : await InspectHereAsync(failback, isDeviceNamed, stop);
            volume = volume with
            {
                IsWantedOnline = role.Desired == DesiredState.Online,
                Served = (
                    await VolumeInspection.RunAsync(
                        cluster.Api,
                        standIn.Volume with
                        {
                            Device = standIn.Url,
                            Owners = owners,
                        },
                        stop
                    )
                ).Disk,
                MovedTo = served.Disks is [{ HasOverlay: false } moved] ? moved.Path : null,
                Blockers = role.Maintenance is null
                    ? volume.Blockers
                    : [.. volume.Blockers, $"Role {role.Name} is in maintenance mode. End it first."],
            };
        }
        catch (HoldfastException error)
        {
            var remedy = error.Code switch
            {
                "recover.appliance-file" => "Put the target's CHAP secret into a file, and use --chap-secret-file.",
                "disk.not-found" => "Attach the repaired disk to this machine, and name it in --to.",
                _ => error.Hint,
            };
            return new(failback, null) { Blockers = [$"{standIn.Volume.Id}: {error.Message} {remedy}".TrimEnd()] };
        }

        return FailbackPlanner.IsSameEverywhere(volume.Failback.Declared.Device)
            ? volume
            : await InspectOnNodesAsync(volume, stop);
    }

    private async Task<RepairedVolume> InspectHereAsync(
        VolumeFailback failback,
        bool isDeviceNamed,
        CancellationToken stop
    )
    {
        var disk = await new RepairedDisk(failback, context.Time).PeekAsync(stop);
        var device = isDeviceNamed
            ? failback.Declared.Device
            : FailbackPlanner.DeviceFor(failback.StandIn, failback.Target, disk);
        return new(failback with { Declared = failback.Declared with { Device = device } }, disk)
        {
            IsDeviceNamed = isDeviceNamed,
        };
    }

    private async Task<RepairedVolume> InspectReplicatedAsync(
        VolumeFailback failback,
        string name,
        CancellationToken stop
    )
    {
        var disks = (await cluster.Api.CallAsync(DiskApi.List, stop)).Disks;
        var replicated = disks.FirstOrDefault(one => one.Name == name);
        var (export, problem) = replicated is null
            ? (null, $"There is no replicated disk {name}. Create it with 'holdfast disk create', or correct --to.")
            : DiskExport.Plan(layout, failback.StandIn, replicated, owners, await ListUpNodesAsync(stop));
        if (export is null)
            return new(failback, null) { Blockers = [problem!] };

        failback = failback with { Export = export };
        var disk = await cluster.Api.CallAsync(
            DisasterRecoveryApi.InspectDisk.At(export.Node),
            new(failback.Target),
            stop
        );

        // An earlier attempt may have left the role that serves it, and the appliance's session.
        if (replicated!.Role == export.Role)
            disk = disk with { Path = new RepairedDisk(failback, context.Time).Session ?? disk.Path, UsedBy = null };
        return new(failback, disk)
        {
            Warnings = replicated.Health == DiskHealth.Healthy ? [] : [$"Replicated disk {name} is not redundant now."],
        };
    }

    private async Task<RepairedVolume> InspectOnNodesAsync(RepairedVolume volume, CancellationToken stop)
    {
        var (device, upNodes) = (volume.Failback.Declared.Device, await ListUpNodesAsync(stop));
        foreach (var node in owners)
        {
            if (!upNodes.Contains(node))
            {
                var warning = $"Node {node} is down. Check that {device} is the repaired disk there before it returns.";
                volume = volume with { Warnings = [.. volume.Warnings, warning] };
                continue;
            }

            try
            {
                var seen = await cluster.Api.CallAsync(DisasterRecoveryApi.InspectDisk.At(node), new(device), stop);
                volume = volume with { OnNodes = [.. volume.OnNodes, (node, seen)] };
            }
            catch (HoldfastException error)
            {
                var blocker = $"Node {node}: {error.Message} Attach the disk there, or correct --device.";
                volume = volume with { Blockers = [.. volume.Blockers, blocker] };
            }
        }

        return volume;
    }

    private async Task<List<string>> ListUpNodesAsync(CancellationToken stop) =>
        [
            .. (await cluster.Api.CallAsync(ClusterApi.Get, stop))
                .Nodes.Where(node => node.State == "up")
                .Select(node => node.Name),
        ];
}
