using System.Runtime.InteropServices;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Notices that a file system has failed although the mount table still shows it as <c>rw</c>.</summary>
internal sealed class FileSystemErrorWatch
{
    private readonly ExtStatus _ext;
    private readonly long? _firstCount;

    /// <param name="mounted">The mount when it was made or adopted. Errors from before then do not count.</param>
    /// <param name="options">The options that it was mounted with.</param>
    public FileSystemErrorWatch(MountedFileSystem mounted, string options)
    {
        _ext = new(mounted.DeviceNumber);
        _firstCount = options.Split(',').Contains("errors=remount-ro") ? _ext.ReadErrorCount() : null;
    }

    /// <summary>Returns whether the kernel has shut an XFS down after an error.</summary>
    public static bool IsShutDown(MountedFileSystem mount) =>
        mount.FileSystem == "xfs"
        && LibC.statx(LibC.AtCurrentDirectory, mount.Target, 0, LibC.BasicStats, out _) != 0
        && Marshal.GetLastPInvokeError() == Errno.InputOutput;

    /// <summary>Returns whether an ext2, ext3 or ext4 refuses writes after an error.</summary>
    /// <remarks>
    /// Linux 6.15 and later add a mount option that says so. In Linux 6.12 to 6.14, and in older kernels with the
    /// backported change, the only sign is that the error count has risen. Other kernels show the mount as <c>ro</c>.
    /// </remarks>
    public bool RefusesWrites(MountedFileSystem mount) =>
        mount.Options.Split(',').Any(option => option is "emergency_ro" or "shutdown")
        || (_firstCount is not null && _ext.ReadErrorCount() is { } count && count != _firstCount);
}
