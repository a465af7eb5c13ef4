using System.Buffers.Binary;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>Finds the operating system on a guest's volumes, and so the paths that it uses.</summary>
internal sealed class GuestSystem(
    Appliance vm,
    BlockReport report,
    VolumeLayout layout,
    IReadOnlyList<GuestVolume> volumes
)
{
    private const int MaxTableBytes = 1 << 20;

    private readonly Dictionary<string, IReadOnlyList<Subvolume>> _subvolumes = [];

    private IEnumerable<GuestVolume> Mounted => volumes.Where(volume => volume.Problem is null);

    /// <summary>Returns the mount table of the Linux system; an empty one if there is none.</summary>
    /// <exception cref="HelperException">There are several.</exception>
    public PathMap FindLinux()
    {
        var table = new GuestMountTable(report, layout, volumes, SubvolumesOf);
        var roots = (
            from volume in Mounted
            from subvolume in volume.FileSystem == "btrfs" ? PossibleRoots(volume) : [""]
            let root = volume.Directory + subvolume
            where TryList(root).Contains("etc")
            let read = table.Read(root, TryRead($"{root}/etc/fstab"), TryRead($"{root}/etc/crypttab"))
            select (Path: volume.Path + subvolume, read.Entries, read.IsConfirmed)
        ).ToList();
        if (roots.Exists(root => root.IsConfirmed))
            roots.RemoveAll(root => !root.IsConfirmed);
        if (roots.Count == 0 && volumes.FirstOrDefault(volume => volume.Problem is not null) is { } closed)
            throw new HelperException($"may be on {closed.Path}, which {closed.Problem}");
        return roots.Count <= 1
            ? new(roots.FirstOrDefault().Entries ?? [])
            : throw Several(roots.Select(root => root.Path));
    }

    /// <summary>Finds a drive of the Windows system, such as <c>C:</c>.</summary>
    /// <exception cref="HelperException">It is not found, or there are several systems.</exception>
    public PathMap FindDrive(string drive)
    {
        var ntfs = Mounted.Where(volume => volume.FileSystem == "ntfs").ToList();
        var candidates = ((string[])["Windows/System32", "Users", ""])
            .Select(marker => ntfs.FindAll(volume => FindIgnoringCase(volume.Directory, marker) is not null))
            .FirstOrDefault(found => found.Count > 0);
        if (candidates is not [var system])
            throw candidates is null
                ? new("is a Windows drive, but no readable volume has NTFS")
                : Several(candidates.Select(one => one.Path));
        var volume = drive == "C:" ? system : FindInRegistry(system, drive);
        return volume is null
            ? throw new HelperException(
                "is no drive that Windows has on these disks. If it is on another disk, add that snapshot with --with"
            )
            : new([new($"/{drive}", volume.Problem is null ? volume.Directory : null, volume.Problem)]);
    }

    private static HelperException Several(IEnumerable<string> paths) =>
        new($"is ambiguous, because there are several systems. Begin the path with {string.Join(" or ", paths)}");

    // A GPT partition is named by its GUID, and one of an MBR by the disk's signature and its offset.
    private GuestVolume? FindInRegistry(GuestVolume system, string drive)
    {
        var hive = FindIgnoringCase(system.Directory, "Windows/System32/config/SYSTEM");
        var id = hive is null ? null : vm.ReadRegistry(hive, "MountedDevices", $@"\DosDevices\{drive}");
        return volumes.FirstOrDefault(volume =>
            volume.Device is { PartitionId: { } partition, Start: var start }
            && id?.Length switch
            {
                24 => partition == $"{new Guid(id.AsSpan(8))}",
                12 => partition.StartsWith(
                    $"{BinaryPrimitives.ReadUInt32LittleEndian(id):x8}-",
                    StringComparison.Ordinal
                )
                    && start * 512 == BinaryPrimitives.ReadInt64LittleEndian(id.AsSpan(4)),
                _ => false,
            }
        );
    }

    private string? FindIgnoringCase(string directory, string relative)
    {
        foreach (var name in relative.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (TryList(directory).Find(one => one.Equals(name, StringComparison.OrdinalIgnoreCase)) is not { } found)
                return null;
            directory += $"/{found}";
        }

        return directory;
    }

    // Deeper subvolumes are snapshots and containers, unless one is the default.
    private IEnumerable<string> PossibleRoots(GuestVolume btrfs) =>
        SubvolumesOf(btrfs)
            .Where(one => one.IsDefault || one.Path.LastIndexOf('/') == 0)
            .Select(one => one.Path)
            .Prepend("");

    private IReadOnlyList<Subvolume> SubvolumesOf(GuestVolume btrfs)
    {
        if (_subvolumes.TryGetValue(btrfs.Directory, out var known))
            return known;

        // Lines are like "ID 256 gen 7 top level 5 path home". The first names the default.
        var directory = Appliance.Quote(Appliance.Root + btrfs.Directory);
        var lines = vm.Run($"btrfs subvolume get-default {directory} && btrfs subvolume list {directory}")
            .Split('\n')
            .Select(line => line.Split(' ', 9))
            .ToList();
        return _subvolumes[btrfs.Directory] = [
            .. from fields in lines.Skip(1)
            where fields is ["ID", .., "path", _]
            select new Subvolume(fields[1], $"/{fields[^1]}", fields[1] == lines[0].ElementAtOrDefault(1)),
        ];
    }

    private List<string> TryList(string directory)
    {
        try
        {
            return vm.List(directory);
        }
        catch (HelperException) when (vm.IsRunning)
        {
            return [];
        }
    }

    // Opening a FIFO would never return.
    private string TryRead(string file)
    {
        var (directory, name) = (Path.GetDirectoryName(file)!, Path.GetFileName(file));
        return
            TryList(directory).Contains(name)
            && vm.Stat(directory, [name])[0] is var status
            && (status.Inode == -1 || NodeMode.TypeOf((uint)status.Mode) == NodeType.File)
            ? ByteText.Decode(vm.Read(file, 0, MaxTableBytes))
            : "";
    }
}
