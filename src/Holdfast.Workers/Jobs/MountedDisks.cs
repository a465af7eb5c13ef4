using System.Globalization;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Reads the format of mounted disks from the kernel. It needs no root, and reads no device.</summary>
internal static class MountedDisks
{
    private const uint GetQuotaFormat = 0x800004;

    // In the order of the kernel's quota types.
    private static readonly string[] QuotaTypes = ["usrquota", "grpquota", "prjquota"];

    public static List<RecordedDisk> Describe(IEnumerable<AttachedVolume> volumes)
    {
        var mounts = new Lazy<IReadOnlyList<MountedFileSystem>>(MountTable.Read);

        // A backup may have mounted a snapshot over the disk.
        return
        [
            .. from volume in volumes
            let folder = Path.TrimEndingDirectorySeparator(volume.DiskFolder ?? volume.Folder)
            let mount = mounts.Value.FirstOrDefault(one => one.Target == folder)
            let sector = mount is null ? null : SectorBytesOf(mount)
            where sector is not null
            select new RecordedDisk(
                volume.Id,
                mount.FileSystem,
                sector.Value,
                [.. QuotaTypes.Where((_, type) => HasQuota(mount.Device, type))],
                mount.FileSystem == "btrfs" ? mount.Root : "/"
            ),
        ];
    }

    private static bool HasQuota(string device, int type) =>
        LibC.quotactl((GetQuotaFormat << 8) | (uint)type, device, 0, out _) == 0;

    // btrfs shows a device number of its own, and a partition has the queue of its disk.
    private static int? SectorBytesOf(MountedFileSystem mount)
    {
        var number =
            LibC.statx(LibC.AtCurrentDirectory, mount.Device, 0, LibC.BasicStats, out var status) == 0
            && status.IsBlockDevice
                ? $"{status.DeviceNumberMajor}:{status.DeviceNumberMinor}"
                : mount.DeviceNumber;
        var directory = $"/sys/dev/block/{number}";
        if (!Directory.Exists(directory))
            return null;
        directory = Directory.ResolveLinkTarget(directory, returnFinalTarget: true)?.FullName ?? directory;
        var text = Sysfs.Attribute(directory, "queue/logical_block_size")
            ?? Sysfs.Attribute(Path.GetDirectoryName(directory), "queue/logical_block_size");
        return int.TryParse(text, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
    }
}
