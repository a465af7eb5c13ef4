using Holdfast.Cluster;
using Holdfast.Cluster.Planning;
using Holdfast.Store.Registry;

namespace Holdfast.Store.Backup;

/// <summary>Gives a new cluster the replicated disks of a backup, for devices that have survived. Pure.</summary>
public static class RestoredDisks
{
    /// <summary>No store has it, so no copy counts as current until DRBD has compared them.</summary>
    private const int NoGeneration = -1;

    /// <summary>A disk of the new cluster is never replaced.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.exists</c>: another disk has the port.</exception>
    public static IEnumerable<RestoreStep> Steps(ClusterView backup, ClusterView present)
    {
        foreach (var (name, (disk, _)) in backup.Disks.Where(disk => !present.Disks.ContainsKey(disk.Key)))
        {
            if (present.Disks.Values.FirstOrDefault(other => other.Value.Port == disk.Port).Value is { } rival)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "disk.exists",
                    $"Disk {rival.Name} has port {disk.Port}, as has the backup's disk {name}. Nothing was changed.",
                    $"Delete disk {rival.Name}, or create disk {name} on another port."
                );
            var value = RegistryJson.Encode(disk.AsOf(NoGeneration), RegistryJson.Default.DiskRecord);
            yield return new(RegistryKeys.Disks + name, RestoreAction.Create, 0, value);
        }
    }
}
