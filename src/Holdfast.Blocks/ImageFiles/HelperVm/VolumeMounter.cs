using static Holdfast.Blocks.ImageFiles.HelperVm.Appliance;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>Activates and mounts a guest's volumes in the helper VM.</summary>
internal sealed class VolumeMounter(Appliance vm, int diskCount, IReadOnlyList<byte[]> keys)
{
    private const string KeyFile = "/key";

    // A read waits for the vault, or for the next command. The VM must not give up on it.
    private const string Prepare =
        $"mount -t tmpfs tmpfs {Root}; for disk in /sys/block/sd*/device/timeout; do echo 604800 >$disk; done";

    // Thin snapshots are skipped by default. libguestfs has no thin_check.
    private const string Activate =
        "mdadm --assemble --scan --run; "
        + "lvm vgchange --activate y --ignoreactivationskip --config 'global/thin_check_executable=\"\" "
        + "global/cache_check_executable=\"\" activation/monitoring=0'; udevadm settle; true";

    public (BlockReport Report, List<GuestVolume> Volumes) MountAll()
    {
        vm.Run(Prepare);
        var report = BlockReport.Read(vm);
        HashSet<string> tried = [];

        // LUKS can be below or above LVM and RAID.
        for (var isFirst = true; ; isFirst = false)
        {
            var layout = new VolumeLayout(report, diskCount);
            var opened = layout.FindLocked().Where(device => tried.Add(device.Name)).Count(TryUnlock);
            if (opened == 0 && !(isFirst && layout.FindInactive().Any()))
                return (report, Mount(layout.FindVolumes(keys.Count > 0)));
            vm.Run(Activate);
            report = BlockReport.Read(vm);
        }
    }

    // FAT has no permissions, and those of NTFS have no equivalent, so their files are private.
    private static string CommandFor(GuestVolume volume)
    {
        var (device, directory) = (Quote($"/dev/{volume.Device!.Name}"), Quote(Root + volume.Directory));
        // blkid gives up at one unreadable block, even one that belongs to a file. The output is the type, if any.
        if (volume.Problem is not null)
        {
            return $"{{ {TestForZeroes(device, volume.Device.Size ?? 0)}; }} || {{ mkdir {directory} && "
                + $"mount -t ext4,xfs,btrfs -o ro {device} {directory} 2>/dev/null && findmnt -no FSTYPE {directory}; }}";
        }

        return $"mkdir {directory} && "
            + volume.FileSystem switch
            {
                "ext2" or "ext3" or "ext4" => Mount("errors=continue"),
                "xfs" => Mount("nouuid"),
                "btrfs" => $"{{ {Mount("subvolid=5")} || {Mount("subvolid=5,degraded")}; }}",
                "vfat" => Mount("utf8,shortname=mixed,tz=UTC,fmask=0177,dmask=0077"),
                "exfat" => Mount("iocharset=utf8,fmask=0177,dmask=0077"),
                "ntfs" => $"ntfs-3g -o ro,streams_interface=none,fmask=0177,dmask=0077 {device} {directory}",
                _ => Mount("nodev"),
            };

        string Mount(string options) => $"mount -t {Quote(volume.FileSystem!)} -o ro,{options} {device} {directory}";
    }

    private static string TestForZeroes(string device, long size)
    {
        var (head, tail) = ImageVolume.BlankRangesOf(size);
        return $"cmp --silent --bytes {head} {device} /dev/zero && "
            + $"cmp --silent --bytes {tail} --ignore-initial {size - tail}:0 {device} /dev/zero";
    }

    private bool TryUnlock(BlockDevice device)
    {
        foreach (var key in keys.SelectMany(LuksKeys.Variants))
        {
            // The mapping is writable, for the replay of a journal.
            vm.Write(KeyFile, key);
            var open =
                $"cryptsetup open --key-file {Root}{KeyFile} {Quote($"/dev/{device.Name}")} {Quote($"luks-{device.Uuid}")}";
            if (vm.Run($"{open} >/dev/null 2>&1 && echo opened; rm {Root}{KeyFile}").Trim() == "opened")
                return true;
        }

        return false;
    }

    private List<GuestVolume> Mount(List<GuestVolume> volumes)
    {
        // One line for each volume: its number, the exit code, and the first line of the output.
        var jobs =
            from entry in volumes.Index()
            where entry.Item.Problem is null or VolumeLayout.UnknownContent
            select $"{{ said=$({{ {CommandFor(entry.Item)}; }} 2>&1); echo \"{entry.Index} $? ${{said%%$nl*}}\"; }} &\n";
        var results = vm.Run($"nl='\n'\n{string.Concat(jobs)}wait")
            .Split('\n')
            .Select(line => line.Split(' ', 3))
            .ToLookup(fields => fields[0]);
        List<GuestVolume> mounted = [];
        foreach (var (index, volume) in volumes.Index())
        {
            var result = results[$"{index}"].FirstOrDefault() ?? [];
            var (succeeded, message) = (result is [_, "0", ..], result.ElementAtOrDefault(2) ?? "");
            if (volume.Problem is null && !succeeded)
            {
                var cause = message.Replace($"mount: {Root}{volume.Directory}: ", "", StringComparison.Ordinal);
                mounted.Add(volume with { Problem = $"holds {volume.FileSystem}, which cannot be mounted: {cause}" });
            }
            else if (volume.Problem is not null && succeeded && message.Length > 0)
            {
                mounted.Add(new(volume.Path, volume.Device! with { Content = message }));
            }
            else if (!IsUnformatted())
            {
                mounted.Add(volume);
            }

            bool IsUnformatted() => volume.Problem == VolumeLayout.UnknownContent && succeeded && volumes.Count > 1;
        }

        // A single disk that is one file system is the root.
        return mounted is [{ Path: "/disk1", Problem: null } whole] && diskCount == 1
            ? [whole with { Path = "" }]
            : mounted;
    }
}
