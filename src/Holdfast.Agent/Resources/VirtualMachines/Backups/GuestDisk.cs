using System.Text.Json.Nodes;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>A disk as qemu reports it.</summary>
/// <param name="HasSnapshots">Whether it has internal snapshots, which can be reverted without marking a bitmap.</param>
internal sealed record GuestDisk(
    string Node,
    string Path,
    string Format,
    long Length,
    bool HasSnapshots,
    IReadOnlyList<DirtyBitmap> Bitmaps
)
{
    /// <summary>Reads the disks, in boot order, from the reply to <c>query-named-block-nodes</c>.</summary>
    public static IReadOnlyList<GuestDisk> Parse(JsonArray nodes) =>
        [
            .. from node in nodes
            let name = (string)node!["node-name"]!
            where name.StartsWith("disk", StringComparison.Ordinal)
            orderby name
            select new GuestDisk(
                name,
                (string)node["file"]!,
                (string)node["drv"]!,
                (long)node["image"]!["virtual-size"]!,
                node["image"]!["snapshots"] is JsonArray { Count: > 0 },
                [.. (node["dirty-bitmaps"]?.AsArray() ?? []).Select(DirtyBitmap.Parse).OfType<DirtyBitmap>()]
            ),
        ];
}
