using Holdfast.Linux.Files;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Overlays;

/// <summary>Identifies a block device through sysfs, because its name can change with a reboot or failover.</summary>
internal static class DeviceIdentity
{
    private static readonly string[] IdentityAttributes =
    [
        "wwid",
        "device/wwid",
        "dm/uuid",
        "md/uuid",
        "serial",
        "loop/backing_file",
    ];

    /// <summary>Returns null for a device without a serial number or UUID.</summary>
    public static string? Of(LibC.Statx status)
    {
        var link = $"/sys/dev/block/{status.DeviceNumberMajor}:{status.DeviceNumberMinor}";
        if (!Directory.Exists(link) || Directory.ResolveLinkTarget(link, returnFinalTarget: false) is not { } device)
            return null;
        var start = Sysfs.Attribute(device.FullName, "start");
        var disk = start is null ? device.FullName : Path.GetDirectoryName(device.FullName)!;
        var serial = IdentityAttributes
            .Select(name => Sysfs.Attribute(disk, name))
            .FirstOrDefault(text => text is not null);
        return serial is null || start is null ? serial : $"{serial} from sector {start}";
    }
}
