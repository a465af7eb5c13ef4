using Holdfast.Leash.Native;

namespace Holdfast.Leash.Reservations;

/// <summary>Finds the disk beneath a partition, logical volume or multipath device, from sysfs.</summary>
internal static class DiskTopology
{
    /// <summary>Whether a device is a whole disk. A multipath device is; a partition or logical volume is not.</summary>
    public static bool IsWhole(string device) =>
        DirectoryOf(device) is { } directory
        && !File.Exists($"{directory}/partition")
        && (!Directory.Exists($"{directory}/dm") || IsMultipath(directory));

    /// <summary>Lists the paths to the disk that a device is on; empty when it is no block device.</summary>
    public static IReadOnlyList<(string Path, bool IsWorking)> PathsOf(string device)
    {
        try
        {
            return DirectoryOf(device) is { } directory ? PathsOf(directory, device) : [];
        }
        catch (IOException)
        {
            return []; // The device was removed meanwhile.
        }
    }

    private static IReadOnlyList<(string Path, bool IsWorking)> PathsOf(string directory, string device)
    {
        if (File.Exists($"{directory}/partition"))
            return [(DeviceOf(Path.GetDirectoryName(directory)!), true)];
        if (!Directory.Exists($"{directory}/dm"))
            return [(device, true)];

        var lower = Directory.GetDirectories($"{directory}/slaves");
        if (IsMultipath(directory))
            return [.. lower.Order(StringComparer.Ordinal).Select(path => (DeviceOf(path), IsWorking(path)))];

        return lower is [var only] ? PathsOf(Resolve(only), DeviceOf(only)) : [(device, true)];
    }

    private static bool IsMultipath(string directory) =>
        File.ReadAllText($"{directory}/dm/uuid").StartsWith("mpath-", StringComparison.Ordinal);

    // A command sent to a blocked path would wait until the transport gives up, which can take minutes.
    private static bool IsWorking(string directory)
    {
        try
        {
            return File.ReadAllText($"{directory}/device/state").Trim() is "running" or "live";
        }
        catch (IOException)
        {
            return true; // Not every driver reports a state; the command will tell.
        }
    }

    private static string DeviceOf(string directory) => $"/dev/{Path.GetFileName(directory).Replace('!', '/')}";

    private static string Resolve(string link) => Directory.ResolveLinkTarget(link, returnFinalTarget: true)!.FullName;

    private static unsafe string? DirectoryOf(string device)
    {
        Libc.Stat found;
        fixed (byte* path = Libc.Text(device))
        {
            if (Libc.stat(path, &found) != 0 || (found.Mode & 0xF000) != 0x6000) // S_IFMT, S_IFBLK
                return null;
        }

        var number = found.SpecialDevice;
        var major = ((number >> 8) & 0xfff) | ((number >> 32) & ~0xffful);
        var minor = (number & 0xff) | ((number >> 12) & 0xffffff00);
        var link = $"/sys/dev/block/{major}:{minor}";
        return Directory.Exists(link) ? Resolve(link) : null; // A container may not have it.
    }
}
