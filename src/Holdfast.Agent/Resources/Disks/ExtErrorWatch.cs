using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Notices that a mounted ext2, ext3 or ext4 refuses writes after an error, without touching its disk.</summary>
/// <remarks>
/// Since Linux 6.12, and in its backports, such a file system stays <c>rw</c> in the mount table. Linux 6.15 and later
/// add a mount option that says so. On earlier kernels, the only sign is that its error count has risen.
/// </remarks>
/// <param name="mounted">The mount when it was made or adopted. Errors from before then do not count.</param>
/// <param name="options">The options that it was mounted with.</param>
internal sealed class ExtErrorWatch(MountedFileSystem mounted, string options)
{
    private readonly string? _firstCount = options.Split(',').Contains("errors=remount-ro") ? ReadCount(mounted) : null;

    public bool RefusesWrites(MountedFileSystem mount) =>
        mount.Options.Split(',').Any(option => option is "emergency_ro" or "shutdown")
        || (_firstCount is not null && ReadCount(mount) is { } count && count != _firstCount);

    private static string? ReadCount(MountedFileSystem mount)
    {
        try
        {
            var device = Path.GetFileName(new FileInfo($"/sys/dev/block/{mount.DeviceNumber}").LinkTarget);
            return File.ReadAllText($"/sys/fs/ext4/{device}/errors_count");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // It is another file system, or was unmounted meanwhile.
        }
    }
}
