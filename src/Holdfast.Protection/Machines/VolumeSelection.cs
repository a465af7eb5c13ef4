using Holdfast.Protection.Inventory;
using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Machines;

/// <summary>Decides which mounted file systems belong to the machine itself. Pure.</summary>
internal sealed class VolumeSelection(
    IReadOnlyList<BlockDevice> devices,
    IReadOnlyList<SharedDisk> shared,
    SourceFilter filter,
    Func<string, string> realPath
)
{
    /// <summary>The files that no machine backup has.</summary>
    public static readonly string[] DisposablePatterns = ["/tmp/*", "/var/tmp/*", "/var/cache/holdfast/*"];

    private static readonly PatternList Disposable = new(DisposablePatterns);

    /// <summary>Returns the shared disks with what identifies them here, whether or not they are mounted.</summary>
    public List<SharedDisk> IdentifyShared() =>
        [
            .. from disk in shared
            let found = devices.Where(device => Is(disk, device)).ToList()
            let below = found
                .SelectMany(SelfAndBelow)
                .SelectMany(device => new[] { device.Uuid, device.Wwn, device.Serial })
            let identifiers = below.Append(SharedDisk.UuidIn(disk.Device))
            select disk with
            {
                Identifiers = [.. identifiers.OfType<string>().Distinct()],
            },
        ];

    /// <exception cref="HoldfastException"><c>machine.no-root</c>.</exception>
    public (List<MachineVolume> Volumes, List<ExcludedMount> Excluded) Select(IReadOnlyList<MountedFileSystem> mounts)
    {
        // The last mount on a directory hides the others. Of several mounts of one file system, the widest is read.
        var visible = mounts
            .Reverse()
            .DistinctBy(mount => mount.Target)
            .OrderBy(mount => mount.Target != "/")
            .ThenBy(mount => mount.Root.Length)
            .ThenBy(mount => mount.Target.Length)
            .ToList();
        var root = visible.Find(mount => mount.Target == "/") ?? throw NoRoot("it is not on a disk");
        List<MountedFileSystem> included = [];
        List<ExcludedMount> excluded = [];
        foreach (var mount in visible)
        {
            if (ReasonToExclude(mount, root, included) is not { } reason)
                included.Add(mount);
            else
                excluded.Add(mount == root ? throw NoRoot(reason) : new(mount.Target, mount.Source, reason));
        }

        return (
            [.. included.OrderBy(mount => mount.Target, StringComparer.Ordinal).Select(Describe)],
            [.. excluded.OrderBy(mount => mount.MountPoint, StringComparer.Ordinal)]
        );
    }

    private static HoldfastException NoRoot(string reason) =>
        new(
            ErrorKind.Invalid,
            "machine.no-root",
            $"A machine backup cannot include the root file system: {reason}.",
            "Back up its directories instead."
        );

    private static bool IsBindMount(MountedFileSystem mount, MountedFileSystem other) =>
        mount.Source == other.Source
        && PathParts.IsIn(mount.Root, other.Root)
        && (mount.Root == other.Root || !mount.Options.Contains($"subvol={mount.Root}"));

    private string? ReasonToExclude(MountedFileSystem mount, MountedFileSystem root, List<MountedFileSystem> included)
    {
        var device = DeviceOf(mount);
        if (shared.FirstOrDefault(disk => Holds(disk, mount, device)) is { } disk)
            return $"shared disk {disk.Id}";
        if (device is null && mount.FileSystem != "zfs")
            return $"{mount.FileSystem} is not on a local disk";
        if (included.Find(other => IsBindMount(mount, other)) is { } original)
            return $"also mounted at {original.Target}";

        // A machine that boots from such a device has its other volumes there too.
        if (AttachmentOf(device) is { } attachment && attachment != AttachmentOf(DeviceOf(root)))
            return attachment;
        if (PathParts.IsIn(mount.Target, "/run") || Disposable.Match(mount.Target).Matches)
            return "temporary mount";
        return mount != root && filter.LeavesOut(mount.Target) ? "excluded by a pattern" : null;
    }

    private bool Holds(SharedDisk disk, MountedFileSystem mount, BlockDevice? device) =>
        PathParts.Clean(disk.MountPoint) == mount.Target || (device is not null && Is(disk, device));

    private bool Is(SharedDisk disk, BlockDevice device) =>
        SharedDisk.UuidIn(disk.Device) is { } uuid
            ? uuid.Equals(device.Uuid, StringComparison.OrdinalIgnoreCase)
            : realPath(disk.Device) == realPath(device.Path);

    private IEnumerable<BlockDevice> SelfAndBelow(BlockDevice device) =>
        devices.Where(parent => device.Parents.Contains(parent.KernelName)).SelectMany(SelfAndBelow).Prepend(device);

    private string? AttachmentOf(BlockDevice? device) =>
        (device is null ? [] : SelfAndBelow(device))
            .Select(one =>
                one switch
                {
                    { Type: "loop" } => "loop device",
                    { Transport: "iscsi" } => "iSCSI disk",
                    { Type: "rom" } or { Transport: "usb" } => "removable disk",
                    _ => null,
                }
            )
            .FirstOrDefault(attachment => attachment is not null);

    private BlockDevice? DeviceOf(MountedFileSystem mount) =>
        mount.Source.StartsWith('/')
            ? devices.FirstOrDefault(device => realPath(device.Path) == realPath(mount.Source))
            : null;

    private MachineVolume Describe(MountedFileSystem mount) =>
        new(mount.Target, mount.Source, mount.FileSystem, mount.Bytes ?? 0, mount.UsedBytes ?? 0)
        {
            Uuid = mount.Uuid ?? DeviceOf(mount)?.Uuid,
        };
}
