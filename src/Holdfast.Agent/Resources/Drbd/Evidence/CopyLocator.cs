using System.ComponentModel;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>Finds a copy's devices by their content, because a name such as /dev/sdb can change at a reboot.</summary>
internal static class CopyLocator
{
    private const string Hint = "Attach the right device, or run 'holdfast disk replace' with a blank one.";

    /// <summary>Returns this node's copy with the present names of its devices, and what they hold.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.drbd</c>.</exception>
    public static async Task<(DiskReplica Copy, CopyEvidence Evidence)> FindAsync(
        ReplicaFacts facts,
        CancellationToken stop
    )
    {
        var (copy, minor) = (facts.Own, facts.Disk.Port);
        if (CopyReader.FindMetadata(copy, minor) is var metadata && metadata?.Is(copy.Id) != true)
        {
            var path = await SearchAsync(
                device => DrbdSuperblock.Find(device, copy.Metadata is not null, minor)?.Is(copy.Id) == true,
                $"{copy.Metadata ?? copy.Device} "
                    + (metadata is null ? "is missing or has no DRBD metadata" : "belongs to another DRBD device"),
                stop
            );
            copy = copy.Metadata is null ? copy with { Device = path } : copy with { Metadata = path };
        }

        if (copy.Metadata is not null && !await IsDataDeviceAsync(facts, stop))
        {
            var problem = $"{copy.Device} does not hold file system {facts.Disk.Uuid ?? facts.Disk.AdoptedUuid}";
            copy = copy with { Device = await SearchAsync(device => HasFileSystem(facts.Disk, device), problem, stop) };
        }

        // It may be somebody's snapshot of the device, which a full resync would overwrite.
        var evidence = CopyReader.Read(copy, minor);
        if (copy.Device != facts.Own.Device && EvidenceRules.DoubtOf(facts, evidence) is not null)
            throw DrbdModule.Failure(
                $"The copy is not on {facts.Own.Device}, and {copy.Device} may be only an earlier clone of it.",
                Hint
            );
        return (copy, evidence);
    }

    public static bool HasFileSystem(DiskRecord disk, string device)
    {
        try
        {
            var uuid = DiskHeader.Read(device).Uuid;
            return uuid == disk.Uuid || uuid == disk.AdoptedUuid;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    // External metadata does not identify the data device. One without the file system must be safe to overwrite.
    private static async Task<bool> IsDataDeviceAsync(ReplicaFacts facts, CancellationToken stop)
    {
        var (disk, copy) = (facts.Disk, facts.Own);
        if (HasFileSystem(disk, copy.Device))
            return true;
        if (!File.Exists(copy.Device))
            return false;
        var data = await DiskInspector.InspectAsync(copy.Device, stop);
        var isStable = data.StablePath == copy.Device;
        var isNew = copy is { State: not ReplicaState.Current, CurrentUntil: null };
        return data is { Content: null, IsBlank: true } && (isNew || (isStable && disk.Uuid is not null))
            || (isStable && (facts.IsRewriting || (disk.Uuid is null && data.Content is "ext4" or "xfs")));
    }

    private static async Task<string> SearchAsync(Func<string, bool> isMatch, string problem, CancellationToken stop) =>
        ListUnusedDevices().Where(isMatch).ToList() switch
        {
            [var only] => (await DiskInspector.InspectAsync(only, stop)).StablePath ?? only,
            [] => throw DrbdModule.Failure($"{problem}, and no other device holds the copy.", Hint),
            var all => throw DrbdModule.Failure(
                $"{problem}, and {string.Join(" and ", all)} all look like the copy.",
                "Detach the clones."
            ),
        };

    // A path of a multipath device, a member of a RAID or a partitioned disk shows the same blocks as the copy itself.
    private static IEnumerable<string> ListUnusedDevices() =>
        from sysfs in Directory.GetDirectories("/sys/class/block")
        let name = Path.GetFileName(sysfs)
        where
            !name.StartsWith("drbd", StringComparison.Ordinal)
            && Sysfs.Attribute(sysfs, "size") != "0"
            && Sysfs.Attribute(sysfs, "ro") == "0"
            && Directory.GetFileSystemEntries($"{sysfs}/holders").Length == 0
            && Directory.GetDirectories(sysfs, $"{name}*").Length == 0
            && !BlockDevices.IsMounted($"/dev/{name}")
        select $"/dev/{name}";
}
