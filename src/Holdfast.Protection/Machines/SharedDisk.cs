namespace Holdfast.Protection.Machines;

/// <summary>A disk that a role declares.</summary>
/// <param name="Id"><c>ROLE/RESOURCE</c>.</param>
/// <param name="Device"><c>UUID=…</c> or a path.</param>
public sealed record SharedDisk(string Id, string MountPoint, string Device)
{
    private static readonly string[] UuidPrefixes = ["UUID=", "/dev/disk/by-uuid/"];

    /// <summary>Gets the known UUIDs, WWNs and serial numbers of the device and of those that it lies on.</summary>
    public IReadOnlyList<string> Identifiers
    {
        get;
        init => field = value ?? [];
    } = [];

    public static string? UuidIn(string device) =>
        UuidPrefixes
            .Where(prefix => device.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            .Select(prefix => device[prefix.Length..])
            .FirstOrDefault();
}
