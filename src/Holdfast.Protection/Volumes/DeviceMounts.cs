using System.Globalization;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Native;
using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Volumes;

/// <summary>Where devices are mounted.</summary>
internal static class DeviceMounts
{
    /// <summary>Where a device is mounted for writing, or null.</summary>
    public static string? WritableMountOf(string device) => WritableMountOf(MountTable.Read(), NumbersOf(device));

    /// <summary>Whether a device is mounted, if only for reading.</summary>
    public static bool IsMounted(string device) =>
        NumbersOf(device) is var numbers && MountTable.Read().Any(mount => mount.DeviceNumber == numbers);

    /// <summary>The same from a table and a device's numbers.</summary>
    public static string? WritableMountOf(IEnumerable<MountedFileSystem> mounts, string numbers) =>
        // Also a mount that is read-only here: the file system itself may be written through another.
        mounts
            .Where(mount => mount.DeviceNumber == numbers && !mount.IsFileSystemReadOnly)
            .Select(mount => mount.Target)
            .MinBy(path => path.Length);

    /// <summary>Major and minor number of what a mount is of, by the mount's own number; null when there is no such mount.</summary>
    public static string? DeviceOf(string id) =>
        MountTable.Read().FirstOrDefault(mount => mount.Id == id)?.DeviceNumber;

    /// <summary>What is mounted below a folder.</summary>
    public static IEnumerable<MountedFileSystem> MountsBelow(string folder) =>
        MountTable.Read().Where(mount => IsBelow(mount.Target, folder));

    /// <summary>Whether a path is in a folder, and not that itself.</summary>
    public static bool IsBelow(string path, string folder) => path != folder && PathParts.IsIn(path, folder);

    public static string NumbersOf(string device)
    {
        var stat = VolumeCalls.Stat(device);
        return string.Create(CultureInfo.InvariantCulture, $"{stat.DeviceNumberMajor}:{stat.DeviceNumberMinor}");
    }
}
