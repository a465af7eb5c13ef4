using System.Globalization;
using Holdfast.Leash.Mounts;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;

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

    /// <summary>Checks the units with these init processes.</summary>
    /// <param name="initProcesses">The init process of each unit.</param>
    /// <param name="areVolumesFenced">Whether shared volumes may stay mounted.</param>
    /// <param name="problem">Why the units cannot be suspended; null when they can.</param>
    /// <returns>
    /// False while a unit is exiting. Its mounts can no longer be listed, but may be written until it is gone.
    /// </returns>
    public static bool TryCheck(IEnumerable<int> initProcesses, bool areVolumesFenced, out string? problem)
    {
        problem = null;
        try
        {
            var host = MountTable.Read();
            problem = initProcesses
                .Select(pid =>
                    Find(host, MountTable.Read(pid.ToString(CultureInfo.InvariantCulture)), areVolumesFenced)
                )
                .OfType<MountTable.Entry>()
                .Select(mount => $"suspended roles could still write to {mount.Target} ({mount.FileSystem})")
                .FirstOrDefault();
        }
        catch (IOException error) when (IsExiting(error))
        {
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            problem = $"the mounts of a role could not be checked: {error.Message}";
        }

        return true;
    }

    /// <summary>Returns a writable network file system, or a block device that only the unit has mounted.</summary>
    public static MountTable.Entry? Find(
        List<MountTable.Entry> host,
        List<MountTable.Entry> unit,
        bool areVolumesFenced
    ) =>
        unit.Find(mount =>
            mount.IsWritable
            && (
                SharedFileSystems.Contains(mount.FileSystem)
                || (mount.FileSystem == SuspensionPolicy.SharedVolumes && !areVolumesFenced)
                || (IsOnDevice(mount) && !host.Exists(known => known.Number == mount.Number))
            )
        );

    // The kernel answers EINVAL once the process has left its namespaces, and ENOENT once it is reaped.
    private static bool IsExiting(IOException error) =>
        error is FileNotFoundException or DirectoryNotFoundException or { HResult: Libc.EINVAL };

    // Major number 0 is for virtual file systems, but btrfs and ZFS use it too.
    private static bool IsOnDevice(MountTable.Entry mount) =>
        !mount.Number.StartsWith("0:", StringComparison.Ordinal) || mount.FileSystem is "btrfs" or "zfs";
}
