using System.Globalization;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Volumes;

/// <summary>
/// The FUSE mounts of instant restores. Each has its own device number, but its files are on the volume beneath it, so
/// a backup of that volume must include them.
/// </summary>
internal static class InstantMounts
{
    public const string Source = "holdfast-instant";

    public static bool Is(MountedFileSystem mount) => mount is { FileSystem: FuseMount.FileSystemType, Device: Source };

    /// <summary>Whether a directory's device is an instant restore on the volume of its parent directory.</summary>
    public static bool IsOnVolume(IReadOnlyList<MountedFileSystem> mounts, ulong device, ulong parentDevice) =>
        mounts.Any(mount =>
            Is(mount)
            && NumberOf(mount) == device
            && (
                mounts.LastOrDefault(other => other.Target == mount.Target && !Is(other)) is not { } covered
                || NumberOf(covered) == parentDevice
            )
        );

    private static ulong NumberOf(MountedFileSystem mount)
    {
        var parts = Array.ConvertAll(mount.DeviceNumber.Split(':'), part =>
            uint.Parse(part, CultureInfo.InvariantCulture)
        );
        return FileStat.Number(parts[0], parts[1]);
    }
}
