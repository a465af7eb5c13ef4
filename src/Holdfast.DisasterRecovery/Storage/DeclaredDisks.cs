using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.DisasterRecovery.Manifests;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>
/// Recognizes the disks of roles, which a failback must not overwrite. The appliance does not see that a node uses a
/// LUN, and nothing uses or reserves the disk of a stopped role.
/// </summary>
internal static class DeclaredDisks
{
    /// <summary>Reads the current layout, with each disk as a node sees it, or else as the manifest records it.</summary>
    public static async Task<ClusterLayout> ReadAsync(
        IClusterClient cluster,
        ClusterLayout recorded,
        CancellationToken cancellationToken
    )
    {
        var layout = await cluster.CallAsync(DisasterRecoveryApi.GetLayout, cancellationToken);
        List<LayoutVolume> volumes = [];
        foreach (var volume in layout.Volumes)
        {
            var seen = await VolumeInspection.RunAsync(cluster, volume, cancellationToken);
            volumes.Add(volume with { Disk = seen.Disk ?? VolumeInspection.FindRecorded(volume, recorded) });
        }

        return layout with
        {
            Volumes = volumes,
        };
    }

    /// <param name="device">A path or an iSCSI URL.</param>
    /// <param name="disk">What was found there.</param>
    public static bool IsDiskOf(LayoutVolume volume, string device, DiskFacts? disk) =>
        volume.Device == device
        || volume.Device == disk?.StablePath
        || (DiskSource.Parse(device) is DiskSource.Iscsi lun && lun == DiskSource.Parse(volume.Device))
        || (disk?.Wwid is { } wwid && wwid == volume.Disk?.Wwid)
        || (
            disk?.Uuid is { } uuid
            && uuid.Equals(DiskSource.Parse(volume.Device).Uuid, StringComparison.OrdinalIgnoreCase)
        );

    /// <summary>The blockers for a target with data, one for each of these volumes whose disk it might be.</summary>
    public static IEnumerable<string> Ambiguities(IEnumerable<LayoutVolume> volumes, string target, DiskFacts disk) =>
        from volume in volumes
        where !disk.IsBlank && !Differs(volume.Disk, disk)
        select $"{target} holds data and may be the disk of {volume.Id}, whose identity is not known. "
            + $"Start role {volume.Role} so that a node can inspect its disk, or use a blank disk.";

    private static bool Differs(DiskFacts? known, DiskFacts disk) =>
        known is not null
        && (known.Wwid is not null && disk.Wwid is not null ? known.Wwid != disk.Wwid : known.Uuid != disk.Uuid);
}
