using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Finds out whether a rebuild can create a lost replicated disk again. It changes nothing.</summary>
/// <param name="former">The lost cluster's configuration.</param>
/// <param name="chosen">The copies that the user named, by <c>ROLE/RESOURCE</c>.</param>
internal sealed class NewDiskSurvey(
    IClusterClient cluster,
    ClusterLayout local,
    ClusterView former,
    RebuildMapping mapping,
    IReadOnlyDictionary<string, DiskLocation[]> chosen
)
{
    /// <summary>Returns null for another kind of disk, and for one that the new cluster already has.</summary>
    /// <param name="volume">The volume as it will be restored.</param>
    public async Task<Result?> GatherAsync(LayoutVolume volume, CancellationToken stop)
    {
        // An earlier release would take the dry run below for the request itself.
        if (
            DiskSource.Parse(volume.Device) is not DiskSource.Replicated(var name)
            || former.FindDisk(name) is not { } lost
            || local.RecordFormat < DiskRecord.EvidenceFormat
        )
            return null;

        var named = chosen.GetValueOrDefault(volume.Id);
        if ((await cluster.CallAsync(DiskApi.List, stop)).Disks.FirstOrDefault(one => one.Name == name) is { } present)
            return named is null || await IsOnAsync(present, named, stop) ? null : Elsewhere(present, volume);

        var copies = Locate(lost, named);
        if (copies.Count < 2)
            return Refused("Its two nodes do not both have a replacement.");
        if (!copies.Exists(copy => volume.Owners.Contains(copy.Node)))
            return Refused($"No possible owner of role {volume.Role} would have a copy.");
        try
        {
            var request = new DiskCreateRequest(name, copies, Port: lost.Port);
            await cluster.CallAsync(DiskApi.Create.With("dryRun", true), request, stop);
            List<DiskFacts> devices = [];
            foreach (var copy in copies)
                devices.Add(
                    await cluster.CallAsync(DisasterRecoveryApi.InspectDisk.At(copy.Node), new(copy.Device), stop)
                );
            var stable = copies.Zip(devices, (copy, device) => copy with { Device = device.StablePath ?? device.Path });
            var disk = new DiskFacts(volume.Device, devices.Min(device => DrbdLayout.UsableBytes(device.Bytes)))
            {
                IsBlank = true,
                SectorBytes = devices[0].SectorBytes,
                IsEncrypted = devices.TrueForAll(device => device.IsEncrypted == true),
            };
            return new(
                new(request with { Copies = [.. stable] }, lost.VerifyEvery, lost.ResyncRate),
                [.. copies.Where(copy => volume.Owners.Contains(copy.Node)).Select(copy => (copy.Node, disk))]
            );
        }
        catch (HoldfastException error)
        {
            // Its hint may be to erase a device, which here could be a surviving copy.
            return Refused(error.Message);
        }

        Result Refused(string cause) =>
            new(
                null,
                [],
                $"Replicated disk {name} for {volume.Id} cannot be created. {cause} Name two blank devices with "
                    + $"--devices {volume.Id}=NODE:DEVICE+NODE:DEVICE, and new replication addresses with --addresses. "
                    + $"For one disk without replication, use --devices {volume.Id}=PATH. If the former devices "
                    + "have survived, keep their data with 'holdfast cluster restore' instead."
            );
    }

    // Going on would erase the existing disk, although the user named other devices.
    private static Result Elsewhere(ReplicatedDisk disk, LayoutVolume volume) =>
        new(
            null,
            [],
            $"Replicated disk {disk.Name} already exists, on "
                + $"{string.Join(" and ", disk.Copies.Select(copy => $"{copy.Node}:{copy.Device}"))}. To use other "
                + $"devices, first delete role {volume.Role} and run 'holdfast disk delete {disk.Name}', which keeps "
                + $"its data. To erase it instead, leave {volume.Id} out of --devices and add --overwrite."
        );

    private async Task<bool> IsOnAsync(ReplicatedDisk disk, DiskLocation[] named, CancellationToken stop)
    {
        foreach (var (node, device, _, _) in named)
        {
            if (disk.Copies.FirstOrDefault(copy => copy.Node == node) is not { } copy)
                return false;
            var found = await cluster.CallAsync(DisasterRecoveryApi.InspectDisk.At(node), new(device), stop);
            if (copy.Device != (found.StablePath ?? found.Path))
                return false;
        }

        return true;
    }

    private List<DiskLocation> Locate(DiskRecord lost, DiskLocation[]? named)
    {
        var successors = (
            from copy in lost.Copies
            where mapping.Nodes.ContainsKey(copy.Node.Value)
            select new DiskLocation(mapping.Nodes[copy.Node.Value], copy.Device, Address: AddressOf(copy))
        ).ToList();
        return named is null
            ? successors
            : [.. named.Select(copy => copy with { Address = successors.Find(one => one.Node == copy.Node)?.Address })];
    }

    // Replication is not encrypted, so a network of its own is not replaced by the cluster's without being asked.
    private string? AddressOf(DiskReplica copy) =>
        former.Nodes.GetValueOrDefault(copy.Node).Value?.Address == copy.Address
            ? null
            : mapping.Addresses.GetValueOrDefault(copy.Address, copy.Address);

    /// <param name="Targets">The disk as each possible owner will see it.</param>
    public sealed record Result(NewDisk? Disk, List<(string Node, DiskFacts Disk)> Targets, string? Problem = null);
}
