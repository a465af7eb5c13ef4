using System.ComponentModel;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Devices;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Identifies a block device or an image file on this node.</summary>
internal static partial class DeviceIdReader
{
    /// <summary>Identifies a declared device; null if this node does not have it or cannot read it.</summary>
    public static async Task<DeviceId?> FindAsync(string device, CancellationToken cancellationToken)
    {
        try
        {
            return await BlockDevices.FindAsync(device, cancellationToken) is { } path
                ? await ReadAsync(path, DiskHeader.Read(path), cancellationToken)
                : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    public static async Task<DeviceId> ReadAsync(string path, DiskHeader header, CancellationToken cancellationToken)
    {
        var uuid = header.Uuid.Length > 0 ? header.Uuid : await BlockDevices.UuidAsync(path, cancellationToken);
        var place = BlockDevices.NumberOf(path) is { } number ? Locate($"/sys/dev/block/{number}") : null;
        return new(place?.Wwid, place?.Part ?? "", uuid);
    }

    /// <summary>Follows partitions and device-mapper down to one disk; null if there are several, or it has no WWID.</summary>
    /// <param name="sysfs">The device's directory in sysfs, or a link to it.</param>
    public static (string Wwid, string Part)? Locate(string sysfs)
    {
        var directory = BlockDevices.Resolve(sysfs);
        if (Sysfs.Attribute(directory, "partition") is { } partition)
            return Below(Locate(Path.GetDirectoryName(directory)!), $"/p{partition}");
        if (Sysfs.Attribute(directory, "dm/uuid") is not { } mapping)
            return (Sysfs.Attribute(directory, "wwid") ?? Sysfs.Attribute(directory, "device/wwid")) is { } wwid
                ? (wwid, "")
                : null;

        // A failed path of a multipath device may not report its WWID.
        var lower = Directory.EnumerateFileSystemEntries(Path.Join(directory, "slaves")).Select(Locate).Distinct();
        if (mapping.StartsWith("mpath-", StringComparison.Ordinal))
            return lower.FirstOrDefault(path => path is not null);
        var part = MappedPartition().Match(mapping) is { Success: true } match ? $"p{match.Groups[1].Value}" : mapping;
        return lower.ToList() is [var only] ? Below(only, $"/{part}") : null;
    }

    private static (string Wwid, string Part)? Below((string Wwid, string Part)? disk, string part) =>
        disk is { } known ? (known.Wwid, known.Part + part) : null;

    // As kpartx and parted name them.
    [GeneratedRegex(@"^part(\d+)-")]
    private static partial Regex MappedPartition();
}
