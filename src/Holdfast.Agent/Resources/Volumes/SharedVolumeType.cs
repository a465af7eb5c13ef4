using System.ComponentModel;
using System.Net.NetworkInformation;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Configuration;
using Holdfast.Linux.Mounts;
using static Holdfast.Agent.Resources.Volumes.VolumeSettings;

namespace Holdfast.Agent.Resources.Volumes;

/// <summary><c>shared-volume</c>: makes the role's disk readable and writable on every member (ADR 86).</summary>
internal sealed class SharedVolumeType : IResourceType
{
    private static readonly string[] SystemPaths = ["/dev", "/proc", "/sys", "/run", "/var/lib/holdfast"];

    public string Name => VolumeSpec.ResourceType;

    public int SinceFormat => 2;

    public IReadOnlyList<PropertyRule> Properties { get; } =
    [
        new(PathKey, PropertyShape.Text, Required: true, "The mount point on every member."),
        new(
            OwnerTimeoutKey,
            PropertyShape.Text,
            Required: false,
            "How long I/O waits for an attached node before it fails, from 1s to 1d. The default is 2m.",
            InPlace: true
        ),
        new(
            PortKey,
            PropertyShape.Text,
            Required: false,
            "The TCP port on the attached node. The default is the first port from 7600 that no other volume has."
        ),
    ];

    public IEnumerable<SpecProblem> Validate(RoleSpec role, ResourceSpec resource) =>
        [
            .. CheckPath(role, resource),
            .. ResourceProperties.CheckPort(role, resource),
            .. ResourceProperties.CheckDuration(
                role,
                resource,
                OwnerTimeoutKey,
                TimeSpan.FromSeconds(1),
                TimeSpan.FromDays(1)
            ),
            .. CheckRole(new(role, resource)),
        ];

    public async Task<IReadOnlyList<SpecProblem>> CheckOnNodeAsync(
        RoleSpec role,
        ResourceSpec resource,
        NodeCheckContext context,
        CancellationToken cancellationToken
    )
    {
        var volume = new VolumeSettings(role, resource);
        List<SpecProblem> problems = [];

        // The agent must not open a mounted volume, which waits while no node has it attached.
        var present = context.Present is null ? null : Find(context.Present);
        if (present?.Path != volume.Path && WhyNotMountable(volume.Path) is { } why)
            problems.Add(new(ResourceProperties.PathOf(role, resource, PathKey), $"{why}."));
        if (!role.PossibleOwners.IsEmpty && !role.PossibleOwners.Contains(context.Node))
            return problems;

        if (await WhyUnsuitableAsync(volume.Disk!, cancellationToken) is { } unsuitable)
            problems.Add(new(ResourceProperties.PathOf(role, volume.Disk!, "device"), unsuitable));
        if (present?.Port != volume.Port && IsListenedOn(volume.Port))
        {
            var path = ResourceProperties.PathOf(role, resource, PortKey);
            problems.Add(new(path, $"TCP port {volume.Port} is in use; choose another port."));
        }

        return problems;
    }

    public IResource Create(ResourceContext context) =>
        new VolumeResource(context, ResourceDigest.Of(this, context.Resource));

    private static IEnumerable<SpecProblem> CheckPath(RoleSpec role, ResourceSpec resource)
    {
        var (path, at) = (resource.Text(PathKey) ?? "", ResourceProperties.PathOf(role, resource, PathKey));
        if (
            path.Split('/') is not ["", _, ..] parts
            || parts[1..].Any(part => part is "" or "." or "..")
            || path.Any(char.IsControl)
        )
            yield return new(at, $"is '{path}'; it must be an absolute path such as /srv/data, without a final slash.");
        else if (Array.Find(SystemPaths, system => RoleDisks.Overlap(path, system)) is { } system)
            yield return new(at, $"overlaps {system}, which the node itself needs; choose another directory.");
    }

    private static IEnumerable<SpecProblem> CheckRole(VolumeSettings volume)
    {
        var (role, root) = (volume.Role, $"roles.{volume.Role.Name}");
        if (!role.SharedVolumes.IsEmpty)
            yield return new($"{root}.shared-volumes", "cannot be used in a role that is a shared volume itself.");
        if (role.Resources.Length != 2 || volume.Disk is not { } disk)
        {
            yield return new(
                $"{root}.resources",
                "a shared volume has one disk and one shared-volume resource; "
                    + $"put other resources in a role with 'shared-volumes: [{role.Name}]'."
            );
        }
        else if (disk.Text("target") != DiskTargetOf(role.Name))
        {
            yield return new(
                ResourceProperties.PathOf(role, disk, "target"),
                "cannot be set for a shared volume; remove it, and set the mount point with the volume's path."
            );
        }
    }

    private static string? WhyNotMountable(string path) =>
        !Environment.IsPrivilegedProcess ? "the agent is not root, so it cannot mount a volume"
        : !File.Exists("/dev/fuse") ? "/dev/fuse is missing; load the fuse kernel module"
        : MountTable.At(path) is { } mount ? $"{mount.Device} is already mounted on {path}; choose another directory"
        : File.Exists(path) ? $"{path} is a file; it must be a directory"
        : Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any()
            ? $"{path} is not empty, and the volume would hide its files; move them or choose another directory"
        : null;

    private static bool IsListenedOn(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);

    /// <returns>Also null if it is missing, unreadable or blank, which the disk's own check reports.</returns>
    private static async Task<string?> WhyUnsuitableAsync(ResourceSpec disk, CancellationToken cancellationToken)
    {
        try
        {
            if (await BlockDevices.FindAsync(disk.RequiredText("device"), cancellationToken) is not { } device)
                return null;
            var header = DiskHeader.Read(device);
            return (header.FileSystem ?? await BlockDevices.FileSystemTypeAsync(device, cancellationToken)) switch
            {
                "ext4" when header.LacksJournal =>
                    $"has no journal, which a shared volume needs; add one with 'tune2fs -j {device}'.",
                null or "ext4" or "xfs" => null,
                var other => $"holds {other}; a shared volume needs ext4 or XFS.",
            };
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
