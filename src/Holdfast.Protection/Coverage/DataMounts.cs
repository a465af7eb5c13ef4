using Holdfast.Linux.Mounts;
using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Coverage;

/// <summary>Tells the mounts whose loss a backup must notice from those that come and go. Pure.</summary>
internal static class DataMounts
{
    private const int ContainerIdLength = 64;

    private static readonly string[] NetworkTypes =
        "nfs nfs4 cifs smb3 ceph glusterfs lustre 9p virtiofs fuse.glusterfs fuse.ceph-fuse fuse.sshfs".Split(' ');

    private static readonly string[] ContainerDirectories =
    [
        .. "docker containers containerd kubelet rancher lxc lxd incus machines"
            .Split(' ')
            .Select(name => $"/var/lib/{name}/"),
        "/.local/share/containers/",
        "/var/snap/lxd/",
    ];

    public static bool IsNetwork(MountedFileSystem mount) => NetworkTypes.Contains(mount.FileSystem);

    /// <summary>Returns the mount points of the disks and network shares.</summary>
    /// <param name="own">The mount points of Holdfast's own disks.</param>
    public static IEnumerable<string> In(IReadOnlyList<MountedFileSystem> table, IReadOnlyCollection<string> own)
    {
        var automatic = table.Where(mount => mount.FileSystem == "autofs").Select(mount => mount.Target);
        string[] passing = [.. own, .. automatic, "/run/holdfast", "/run/media", "/snap"];
        return from mount in table.Reverse().DistinctBy(mount => mount.Target)
            where IsNetwork(mount) || mount.FileSystem == "zfs" || IsDisk(mount)
            where !IsOfContainer(mount.Target) && !passing.Any(directory => PathParts.IsIn(mount.Target, directory))
            select mount.Target;
    }

    private static bool IsDisk(MountedFileSystem mount) =>
        mount.Device.StartsWith("/dev/", StringComparison.Ordinal) && mount.Device != "/dev/fuse";

    private static bool IsOfContainer(string target) =>
        ContainerDirectories.Any(directory => target.Contains(directory, StringComparison.Ordinal))
        || target.Split('/').Any(name => name.Length == ContainerIdLength && name.All(char.IsAsciiHexDigitLower));
}
