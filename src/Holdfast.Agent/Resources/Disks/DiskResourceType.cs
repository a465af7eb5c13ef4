using System.ComponentModel;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Iscsi;
using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Disks;

/// <summary><c>disk</c>: a shared disk, mounted on the node that has the role.</summary>
internal sealed class DiskResourceType : IResourceType
{
    public const string TypeName = "disk";
    public const string ForceUnmountKey = "force-unmount";

    private const int ForceUnmountFormat = 5;

    public string Name => TypeName;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new("device", PropertyShape.Text, Required: true,
            "The device: UUID=…, a path under /dev, /dev/drbd/holdfast/NAME for a replicated disk, an image file, "
                + $"or {IscsiLun.Form}, to which the role's owner logs in with open-iscsi."),
        new(IscsiDisk.UserKey, PropertyShape.Text, Required: false, "The CHAP user name for an iSCSI device. The default is the login settings in iscsid.conf.", InPlace: true),
        new(IscsiDisk.SecretKey, PropertyShape.Text, Required: false, "A file with the CHAP secret, on every node, or sealed:ID. A change applies from the next login.", InPlace: true),
        new(IscsiDisk.ReplacesKey, PropertyShape.Text, Required: false, "The lost device that an iSCSI device stands in for; set by 'holdfast recover storage'. While it is set, a change back to that device is refused.", InPlace: true),
        new("target", PropertyShape.Text, Required: true, "The mount point."),
        new("filesystem", PropertyShape.Text, Required: false, "The file system type. By default it is detected."),
        new("options", PropertyShape.Text, Required: false, "Mount options, separated by commas. For ext2, ext3 and ext4, errors=remount-ro is added unless errors= is set. dirsync is added when the disk holds a file-share."),
        new("fsck", PropertyShape.Text, Required: false,
            "When to check ext2, ext3 and ext4 before mounting: when-dirty (the default), always or never. Dirty means marked as damaged, due by mount count, or not cleanly unmounted and without a journal.", InPlace: true),
        new("fence", PropertyShape.Text, Required: false,
            "How a lost owner is fenced before failover. reservation: require SCSI or NVMe persistent reservations. operator: wait for 'holdfast node confirm-down'. power: use the fence device set with 'holdfast node set NODE power=…'. lease: rely on the owner's leash; a hung kernel or a paused virtual machine can then still write and corrupt the disk. The default is reservation where the disk supports it, otherwise operator.", InPlace: true),
        new(ForceUnmountKey, PropertyShape.Text, Required: false,
            "Whether a stop ends the processes that use the disk and belong to no role. The default is yes.",
            InPlace: true),
    ];

    /// <summary>Whether, after an owner was lost, a role with this disk must wait for an operator's word (leases rule 15).</summary>
    public static bool NeedsConfirmedEnd(ResourceSpec disk) =>
        disk.Text("fence") is not ("lease" or "reservation") && DiskSource.Of(disk) is not { NeedsFencing: false };

    /// <summary>Whether, where the disk is reserved for its owner, that takes the place of the word: the next owner's reservation ends whatever the lost one could write.</summary>
    public static bool TrustsReservation(ResourceSpec disk) => disk is { Type: TypeName } && disk.Text("fence") is null;

    /// <summary>Whether the disk comes online with a reservation or not at all.</summary>
    public static bool RequiresReservation(ResourceSpec disk) => disk.Text("fence") is "reservation";

    /// <summary>Whether a lost owner is switched off for this disk.</summary>
    public static bool FencedByPower(ResourceSpec disk) => disk.Text("fence") is "power";

    public IEnumerable<(string Key, int Format)> NewerKeysOf(ResourceSpec resource)
    {
        if (DiskSource.Of(resource) is DiskSource.Iscsi) yield return ("device: iscsi://", IscsiDisk.SinceFormat);
        if (resource.Text(ForceUnmountKey) is not null) yield return (ForceUnmountKey, ForceUnmountFormat);
    }

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource)
    {
        foreach (var problem in RecoveryResourceType.AsProblems(role, resource, IscsiDisk.Validate(resource))) yield return problem;
        foreach (var problem in ResourceProperties.CheckAbsolutePath(role, resource, "target")) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "fsck", "when-dirty", "always", "never")) yield return problem;
        foreach (var problem in ResourceProperties.CheckChoice(role, resource, "fence", "reservation", "operator", "power", "lease")) yield return problem;

        if (resource.Text(ForceUnmountKey) is { } force && Booleans.Parse(force) is null)
            yield return new(
                ResourceProperties.PathOf(role, resource, ForceUnmountKey), $"is '{force}'; it must be yes or no.");

        var source = DiskSource.Of(resource);
        if (source is DiskSource.Replicated)
        {
            if (resource.Text("fence") is not null)
                yield return new(
                    ResourceProperties.PathOf(role, resource, "fence"),
                    "does not apply to a replicated disk, which needs no fencing; remove this key.");
            if (role.Mode != RoleMode.Single)
                yield return new(
                    ResourceProperties.PathOf(role, resource, "device"),
                    "is a replicated disk, which only one node can mount; put a shared volume on it.");
        }

        if (resource.Text("target") is "/") yield return new(ResourceProperties.PathOf(role, resource, "target"), "is /, which the node itself needs; choose another directory.");
        if (resource.Text("device") is { } device)
        {
            var path = ResourceProperties.PathOf(role, resource, "device");
            if (source is DiskSource.AnyWithUuid { Uuid: { } uuid })
            {
                if (uuid.Length == 0 || uuid.Contains('/', StringComparison.Ordinal)) yield return new(path, $"'{device}' is not a valid UUID=…; copy it from blkid.");
            }
            else if (source is DiskSource.Image { Path: not ['/', ..] })
            {
                yield return new(path, $"is '{device}'; it must be UUID=…, a path under /dev or an image file's absolute path.");
            }
        }

        if (resource.Text("options") is { } options && options.Any(char.IsWhiteSpace))
            yield return new(ResourceProperties.PathOf(role, resource, "options"), "contains a space; separate mount options with commas.");
        if (resource.Text("fsck") is "always" && resource.Text("filesystem") is { } fileSystem && !fileSystem.StartsWith("ext", StringComparison.Ordinal))
            yield return new(ResourceProperties.PathOf(role, resource, "fsck"), $"is always, but {fileSystem} is checked when it is mounted; remove this key.");

        if (resource.Text("target") is { } target && role.Resources.Any(other => other != resource && other.Type == Name && other.Text("target")?.TrimEnd('/') == target.TrimEnd('/')))
            yield return new(ResourceProperties.PathOf(role, resource, "target"), $"{target} is already the target of another disk of this role.");
    }

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(RoleSpec role, ResourceSpec resource, NodeCheckContext context, CancellationToken cancellationToken)
    {
        var problems = new List<SpecProblem>();
        var (declared, target) = (resource.RequiredText("device"), resource.RequiredText("target"));
        if (File.Exists(target)) problems.Add(new(ResourceProperties.PathOf(role, resource, "target"), $"{target} is a file on node {context.Node}; it must be a directory."));

        var source = DiskSource.Parse(declared);
        if (source is DiskSource.Replicated) return problems; // Only its primary can open it.
        if (source is DiskSource.Iscsi(var lun))
            return [.. problems, .. RecoveryResourceType.AsProblems(role, resource, await IscsiDisk.CheckOnNodeAsync(resource, lun, context, cancellationToken))];

        var path = ResourceProperties.PathOf(role, resource, "device");
        if (await BlockDevices.FindAsync(declared, cancellationToken) is not { } device)
            return [.. problems, new(path, $"node {context.Node} has no device {declared}; see 'lsblk --fs' there.")];

        DiskHeader header;
        try
        {
            header = DiskHeader.Read(device);
        }
        catch (Win32Exception error)
        {
            return [.. problems, new(path, $"{error.Message} on node {context.Node}.")];
        }

        if (RequiresReservation(resource) && await DiskReservation.ReadAsync(device, cancellationToken) is null)
            problems.Add(new(ResourceProperties.PathOf(role, resource, "fence"), $"is reservation, but {device} does not support persistent reservations on node {context.Node}; check for PTPL_C with 'sg_persist --in --report-capabilities {device}', or choose another fence setting."));

        var fileSystem = header.FileSystem ?? await BlockDevices.FileSystemTypeAsync(device, cancellationToken);
        if (fileSystem is null) return [.. problems, new(path, $"{device} has no file system; check the device name. If it is a new, empty disk, create one with 'mkfs.ext4 {device}'.")];
        if (resource.Text("filesystem") is { } wanted && wanted != fileSystem)
            problems.Add(new(ResourceProperties.PathOf(role, resource, "filesystem"), $"is {wanted}, but {device} holds {fileSystem}."));

        // A disk of a role is mounted by the role's owner; on any other node, or by hand, it must not be mounted.
        var isOurs = context.HeldHere.Any(held => held.Kind == UnitKind.Mount && held.Role == role.Name.Value);
        var mount = FindMount(device);
        if (mount is not null && !isOurs)
            problems.Add(new(path, $"{device} is mounted on {mount.Target} of node {context.Node}, not by this role; choose another device if a role or a shared volume uses it, or else unmount it there and remove it from /etc/fstab."));

        var uuid = header.Uuid.Length > 0 ? header.Uuid : await BlockDevices.UuidAsync(device, cancellationToken) ?? "";
        var isKnown = context.Present?.Resources.Any(present => present.Type == Name && present.Text("device") == declared) ?? false;
        if (!isKnown && !isOurs && uuid.Length > 0 && await context.Peers.WhoMountsAsync(uuid, cancellationToken) is { } elsewhere)
            problems.Add(new(path, $"the file system of {declared} is mounted on {elsewhere.Target} of node {elsewhere.Node}; choose another device if a role or a shared volume uses it, or else unmount it there first."));

        return problems;
    }

    public IResource Create(ResourceContext context) => new DiskResource(context, ResourceDigest.Of(this, context.Resource));

    internal static MountedFileSystem? FindMount(string device)
    {
        var block = BlockDevices.IsImage(device) ? BlockDevices.LoopOf(device) : BlockDevices.Resolve(device);
        if (block is null) return null;

        // btrfs shows a number of its own; then the device's name has to do.
        var number = BlockDevices.NumberOf(block);
        return MountTable.Read().FirstOrDefault(mounted => mounted.DeviceNumber == number
            || (mounted.Device.StartsWith("/dev/", StringComparison.Ordinal) && BlockDevices.Resolve(mounted.Device) == block));
    }
}
