using System.Text.Json;

namespace Holdfast.Management.Coverage;

/// <summary>A mounted file system in a machine's inventory.</summary>
/// <param name="Mounts">Its mount points, shortest first.</param>
/// <param name="Disks">The disk devices that it is on.</param>
internal sealed record LocalVolume(
    IReadOnlyList<string> Mounts,
    string Device,
    string FileSystem,
    IReadOnlyList<string> Disks,
    bool IsReadOnly = false
)
{
    /// <summary>Gets whether its data is known to be on this machine only.</summary>
    public bool IsLocal =>
        Disks.Count > 0
            ? FileSystem is not ("gfs2" or "ocfs2")
            : FileSystem is "zfs" or "btrfs" or "overlay" or "tmpfs";

    /// <summary>Gets the server of an NFS or SMB mount.</summary>
    public string? Server =>
        FileSystem switch
        {
            "nfs" or "nfs4" when Device.IndexOf(":/", StringComparison.Ordinal) is > 0 and var end => Device[..end]
                .Trim('[', ']'),
            "cifs" or "smb3" when Device.Split('/') is ["", "", var host, ..] => host,
            _ => null,
        };

    /// <summary>Reads the output of <c>holdfast volumes</c>, without the disks of roles.</summary>
    public static IReadOnlyList<LocalVolume> Parse(JsonElement local) =>
        [
            .. from volume in Items(local)
            let mounts = Texts(volume, "mounts", "path")
            where mounts.Count > 0 && Text(volume, "sharedVolumeId") is null
            select new LocalVolume(
                mounts,
                Text(volume, "device") ?? "",
                Text(volume, "fileSystem") ?? "",
                Texts(volume, "disks", "name"),
                volume.TryGetProperty("protected", out var flag) && flag.ValueKind == JsonValueKind.True
            ),
        ];

    private static List<string> Texts(JsonElement volume, string list, string name) =>
        volume.TryGetProperty(list, out var items)
            ? [.. Items(items).Select(item => Text(item, name)).OfType<string>()]
            : [];

    private static string? Text(JsonElement item, string name) =>
        item.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private static List<JsonElement> Items(JsonElement list) =>
        list.ValueKind == JsonValueKind.Array ? [.. list.EnumerateArray()] : [];
}
