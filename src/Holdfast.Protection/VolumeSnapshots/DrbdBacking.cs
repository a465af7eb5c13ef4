using System.Globalization;
using Holdfast.Linux.Files;
using Holdfast.Protection.Native;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>Finds the local copy below a replicated disk.</summary>
internal static class DrbdBacking
{
    private const int DrbdMajor = 147;

    /// <summary>Returns null unless the device is DRBD, with an attached copy on a device-mapper device.</summary>
    public static string? Find(string device)
    {
        var stat = VolumeCalls.Stat(device);
        if (stat.DeviceNumberMajor != DrbdMajor)
            return null;

        // The smaller of two has only the metadata.
        var lower = Directory
            .GetFileSystemEntries($"/sys/dev/block/{DrbdMajor}:{stat.DeviceNumberMinor}/slaves")
            .MaxBy(one => long.Parse(Sysfs.Attribute(one, "size") ?? "0", CultureInfo.InvariantCulture));
        return Sysfs.Attribute(lower, "dm/name") is { } name ? $"/dev/mapper/{name}" : null;
    }
}
