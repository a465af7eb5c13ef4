using System.Security.Cryptography;
using System.Text;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Tells separately initialized servers apart by a UUID in their files, also while they are down.</summary>
internal static class ServerIdentity
{
    // A restored MySQL gets a new UUID, so a restore records the ID of its source.
    private const string Marker = "holdfast-server-id";
    private const int IdBytes = 8;
    private const int AriaUuidOffset = 4;
    private const int AriaUuidBytes = 16;
    private const int AutoConfigBytes = 256;

    /// <summary>Null if the directory has no readable file with such a UUID.</summary>
    public static string? Of(string data)
    {
        if (Read(data, Marker, 0, 2 * IdBytes) is { } recorded)
            return Encoding.ASCII.GetString(recorded);
        var uuid = Read(data, "aria_log_control", AriaUuidOffset, AriaUuidBytes)
            ?? Read(data, "auto.cnf", 0, AutoConfigBytes);
        return uuid is null ? null : Convert.ToHexStringLower(SHA256.HashData(uuid), 0, IdBytes);
    }

    /// <summary>Changes with each initialization and each restore of a directory.</summary>
    public static string OriginOf(string data) => RestoreMarkers.RestoreIdOf(data) ?? Of(data) ?? "";

    public static KeyValuePair<string, string>[] FactsOf(string data) =>
        Of(data) is { } id ? [new(DatabaseFacts.ServerFact, id)] : [];

    /// <summary>Gives a restored directory the ID of its source.</summary>
    public static void Record(string data, DatabaseFacts source, FileOwner owner)
    {
        if (source.Server is { } id)
            RestoreFiles.Write(Path.Combine(data, Marker), id, owner);
    }

    /// <summary>False if either is unknown, as in the snapshots of earlier releases.</summary>
    public static bool Differs(DatabaseSnapshot entry, string? id) =>
        id is not null && entry.Facts.Server is { } own && own != id;

    public static string DescribeChange(DatabaseSnapshot earlier, DatabaseSnapshot later) =>
        $"Base backup {later.Snapshot.ShortId} of '{later.Facts.Name}' is of another server than "
        + $"{earlier.Snapshot.ShortId}: the data directory was initialized again, or two servers use this name. "
        + $"To restore the earlier server, use --base {earlier.Snapshot.ShortId}.";

    private static byte[]? Read(string data, string name, int offset, int length)
    {
        var path = Path.Combine(data, name);
        try
        {
            if (BytePaths.TypeOf(path) != NodeType.File)
                return null;
            using var file = Descriptor.OpenToRead(LinuxPath.Of(path), directory: false);
            var bytes = new byte[length];
            return bytes[..file.Read(bytes, offset)];
        }
        catch (LinuxError error) when (error.Number == LinuxError.AccessDenied)
        {
            return null;
        }
    }
}
