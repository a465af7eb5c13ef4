using System.ComponentModel;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Tells a role's disk from other devices with the same UUID (ADR 168). It writes nothing.</summary>
internal static class DiskClones
{
    private const string UdevDatabase = "/run/udev/data";

    /// <summary>The devices that udev has found with a UUID. Reading its database cannot hang on a device.</summary>
    public static IEnumerable<string> ListKnownToUdev(string uuid) =>
        from file in Directory.Exists(UdevDatabase) ? Directory.GetFiles(UdevDatabase, "b*") : []
        where HasLine(file, $"E:ID_FS_UUID={uuid}")
        let path = BlockDevices.PathOf(Path.GetFileName(file)[1..])
        where path is not null
        select path;

    /// <summary>Omits further paths to a disk, the devices below another one, and snapshots.</summary>
    public static IEnumerable<string> OthersThan(string first, IEnumerable<string> devices) =>
        devices
            .Where(device => SysfsOf(device) is { } sysfs && Entries(sysfs, "holders") is [] && !IsSnapshot(sysfs))
            .ExceptBy([IdOf(first)], IdOf);

    /// <summary>Whether a device has ext or XFS with a UUID. The devices of a single btrfs share theirs.</summary>
    public static bool IsWhole(string device, string uuid)
    {
        try
        {
            return DiskHeader.Read(device).Uuid.Equals(uuid, StringComparison.OrdinalIgnoreCase);
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    /// <summary>Returns the device that the role had last; null if the claims do not show which that is.</summary>
    public static string? FindOwn(IReadOnlyList<string> devices, string role, RoleEpoch epoch) =>
        devices is [var only] ? only : Choose(devices.Select(device => (device, ClaimOn(device))), role, epoch);

    /// <summary>A clone has the claim of an earlier time, or that of another cluster's generation. Pure.</summary>
    public static string? Choose(IEnumerable<(string Device, DiskClaim? Claim)> devices, string role, RoleEpoch epoch)
    {
        var newest = (
            from one in devices
            let claim = one.Claim
            where claim?.Role == role && claim.Epoch.Generation == epoch.Generation
            group one.Device by (claim.Epoch.Number, claim.State)
        ).MaxBy(same => same.Key);
        return newest?.ToList() is [var only] ? only : null;
    }

    public static string Describe(string declared, IEnumerable<string> devices) =>
        $"{string.Join(" and ", devices.Order(StringComparer.Ordinal))} have the same {declared}";

    private static DiskClaim? ClaimOn(string device)
    {
        try
        {
            return (DiskHeader.Read(device).Claim as ClaimArea.Held)?.Claim;
        }
        catch (Win32Exception error)
        {
            // The unreadable one may be the role's, and the readable one a stale clone.
            throw ResourceFailure.Of("disk-missing", $"{error.Message}.", "Check the kernel log.", error);
        }
    }

    private static string? SysfsOf(string device) =>
        BlockDevices.NumberOf(device) is { } number ? $"/sys/dev/block/{number}" : null;

    private static (string, string) IdOf(string device) =>
        SysfsOf(device) is { } sysfs ? DeviceIdReader.Locate(sysfs) ?? (sysfs, "") : (device, "");

    private static bool IsSnapshot(string sysfs) =>
        Sysfs.Attribute(sysfs, "ro") == "1"
        || Entries(sysfs, "slaves")
            .Any(lower => Sysfs.Attribute(lower, "dm/name")?.EndsWith("-cow", StringComparison.Ordinal) == true);

    private static string[] Entries(string sysfs, string name) =>
        Directory.Exists($"{sysfs}/{name}") ? Directory.GetFileSystemEntries($"{sysfs}/{name}") : [];

    private static bool HasLine(string file, string line)
    {
        try
        {
            return File.ReadLines(file).Contains(line, StringComparer.OrdinalIgnoreCase);
        }
        catch (IOException)
        {
            return false; // The device has gone.
        }
    }
}
