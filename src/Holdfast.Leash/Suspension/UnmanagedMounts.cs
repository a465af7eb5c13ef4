using System.Globalization;
using Holdfast.Leash.Mounts;

namespace Holdfast.Leash.Suspension;

/// <summary>
/// Finds shared storage that no disk resource declares. Killing a process closes its files and private mounts at the
/// deadline. After a freeze the kernel would write them back later, under the next owner (leases rule 27).
/// </summary>
internal static class UnmanagedMounts
{
    private static readonly string[] SharedFileSystems =
    [
        "nfs",
        "nfs4",
        "cifs",
        "smb3",
        "ceph",
        "fuse.ceph-fuse",
        "fuse.glusterfs",
        "lustre",
        "gfs2",
        "ocfs2",
    ];

    /// <summary>Returns why the units with these init processes cannot be suspended; null when they can.</summary>
    public static string? FindProblem(IEnumerable<int> initProcesses)
    {
        try
        {
            var host = MountTable.Read();
            return initProcesses
                .Select(pid => Find(host, MountTable.Read(pid.ToString(CultureInfo.InvariantCulture))))
                .OfType<MountTable.Entry>()
                .Select(mount => $"suspended roles could still write to {mount.Target} ({mount.FileSystem})")
                .FirstOrDefault();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"the mounts of a role could not be checked: {error.Message}";
        }
    }

    /// <summary>Returns a writable network file system, or a block device that only the unit has mounted.</summary>
    public static MountTable.Entry? Find(List<MountTable.Entry> host, List<MountTable.Entry> unit) =>
        unit.Find(mount =>
            mount.IsWritable
            && (
                SharedFileSystems.Contains(mount.FileSystem)
                || (IsOnDevice(mount) && !host.Exists(known => known.Number == mount.Number))
            )
        );

    // Major number 0 is for virtual file systems, but btrfs and ZFS use it too.
    private static bool IsOnDevice(MountTable.Entry mount) =>
        !mount.Number.StartsWith("0:", StringComparison.Ordinal) || mount.FileSystem is "btrfs" or "zfs";
}
