using System.Globalization;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>A place where a guest may keep files.</summary>
/// <param name="Path">Its directory in the image, such as <c>/p1</c> or <c>/lvm/rhel/root</c>.</param>
/// <param name="Device">Null if the volume could not be activated.</param>
/// <param name="Problem">Why it cannot be read, to follow "It".</param>
internal sealed record GuestVolume(string Path, BlockDevice? Device, string? Problem = null)
{
    /// <summary>Gets where the helper VM mounts it.</summary>
    public string Directory => $"/{Device?.Name}";

    public string? FileSystem => Device?.Content;
}

/// <summary>Names the volumes on a guest's disks. Pure.</summary>
internal sealed class VolumeLayout(BlockReport report, int diskCount)
{
    public const string PhysicalVolume = "LVM2_member";
    public const string Luks = "crypto_LUKS";
    public const string UnknownContent = "holds no known file system";

    private const string AddDisks = "If the guest has more disks, add their snapshots with --with";

    /// <summary>Returns every device that is not a part of another, and every logical volume.</summary>
    /// <param name="hasKeys">Whether keys for LUKS were tried.</param>
    public List<GuestVolume> FindVolumes(bool hasKeys)
    {
        List<GuestVolume> volumes = [];
        foreach (var device in report.Devices.DistinctBy(device => device.Name))
        {
            var isSpanning =
                device is { Content: "btrfs", Uuid: not null }
                && volumes.Exists(one => one.Device?.Uuid == device.Uuid);
            if (!HasChildren(device) && !HasNoFiles(device) && !isSpanning && PathOf(device) is { } path)
                volumes.Add(new(Unique(path, device), device, ProblemOf(device, hasKeys)));
        }

        volumes.AddRange(
            from volume in FindInactive()
            select new GuestVolume(PathOf(volume), null, $"is a logical volume that cannot be activated. {AddDisks}")
        );
        return volumes;

        // Two RAID arrays can have one name.
        string Unique(string path, BlockDevice device) =>
            volumes.Exists(one => one.Path == path) ? $"{path}-{device.Name}" : path;
    }

    public IEnumerable<LvmEntry> FindInactive() => Public().Where(volume => !report.Links.ContainsKey(LinkOf(volume)));

    public IEnumerable<BlockDevice> FindLocked() =>
        report
            .Devices.Where(device => device.Content == Luks && !HasChildren(device))
            .DistinctBy(device => device.Name);

    /// <summary>Finds a disk by its position, or one of its partitions.</summary>
    public BlockDevice? Find(int disk, int? partition) =>
        report.Devices.FirstOrDefault(device =>
            partition is null
                ? PositionOf(device) == disk
                : device.Type == "part" && PositionOf(ParentOf(device)) == disk && NumberOf(device) == $"{partition}"
        );

    /// <summary>Returns the device that has the content of another: itself, or what LUKS decrypts from it.</summary>
    public string Decrypted(string name) =>
        report.Devices.FirstOrDefault(device => device.Parent == name && device.Type == "crypt")?.Name ?? name;

    private static string LinkOf(LvmEntry volume) => $"/dev/{volume.Group}/{volume.Name}";

    private static string PathOf(LvmEntry volume) => $"/lvm/{Safe(volume.Group)}/{Safe(volume.Name)}";

    private static string Safe(string name) => name is "" or "." or ".." ? "_" : name.Replace('/', '_');

    private static string NumberOf(BlockDevice partition) =>
        string.Concat(partition.Name.Reverse().TakeWhile(char.IsAsciiDigit).Reverse());

    private static int? PositionOf(BlockDevice? device) =>
        device is { Type: "disk" }
        && device.Address?.Split(':') is [_, _, var target, _]
        && int.TryParse(target, CultureInfo.InvariantCulture, out var position)
            ? position
            : null;

    private static string? ProblemOf(BlockDevice device, bool hasKeys) =>
        device.Content switch
        {
            null when device is { Table: not null, Type: not ("part" or "disk") } =>
                "holds a partition table of its own",
            null => UnknownContent,
            Luks when hasKeys => "holds a LUKS encrypted volume, which none of the keys opens",
            Luks => "holds a LUKS encrypted volume. Give its passphrase or key with --luks-key-file",
            "BitLocker" => "holds a BitLocker volume, which is not supported",
            PhysicalVolume => $"holds an LVM physical volume whose volume group cannot be read. {AddDisks}",
            "linux_raid_member" => $"belongs to a RAID array that cannot be started. {AddDisks}",
            _ => null,
        };

    private IEnumerable<LvmEntry> Public() =>
        report.LogicalVolumes.Where(volume => volume.Role.StartsWith("public", StringComparison.Ordinal));

    private BlockDevice? ParentOf(BlockDevice device) =>
        report.Devices.FirstOrDefault(other => other.Name == device.Parent);

    private bool HasChildren(BlockDevice device) => report.Devices.Any(other => other.Parent == device.Name);

    // The logical volumes of a known group speak for themselves.
    private bool HasNoFiles(BlockDevice device) =>
        device.Content switch
        {
            "swap" => true,
            null => PartitionTable.IsNotForFiles(device.PartitionType),
            PhysicalVolume => report.PhysicalVolumes.Any(one =>
                one.Group.Length > 0 && report.NameOf(one.Device) == device.Name
            ),
            _ => false,
        };

    /// <summary>Returns null for the VM's own disk, and for the internal devices of LVM.</summary>
    private string? PathOf(BlockDevice device, int depth = 0)
    {
        var parent = ParentOf(device);
        if (PositionOf(device) is { } position)
            return position < diskCount ? $"/disk{position + 1}" : null;
        if (parent is null || depth > report.Devices.Count)
            return null;
        return device.Type switch
        {
            "part" when PositionOf(parent) == 0 => $"/p{NumberOf(device)}",
            "part" => PathOf(parent, depth + 1) is { } disk ? $"{disk}/p{NumberOf(device)}" : null,
            "crypt" => PathOf(parent, depth + 1),
            "lvm" => Public().FirstOrDefault(one => report.NameOf(LinkOf(one)) == device.Name) is { } volume
                ? PathOf(volume)
                : null,
            _ when device.Name.StartsWith("md", StringComparison.Ordinal) =>
                $"/md/{Safe(parent.Label?.Split(':')[^1] ?? device.Name)}",
            _ => $"/other/{Safe(device.Name)}",
        };
    }
}
