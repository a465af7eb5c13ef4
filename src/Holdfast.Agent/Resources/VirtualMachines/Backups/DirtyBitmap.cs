using System.Text.Json.Nodes;

namespace Holdfast.Agent.Resources.VirtualMachines.Backups;

/// <summary>One of qemu's dirty bitmaps.</summary>
/// <param name="IsPersistent">Whether it is stored in the qcow2 file.</param>
/// <param name="IsUsable">False if it is busy, or if the qemu that last had the file did not store it.</param>
internal sealed record DirtyBitmap(string Name, bool IsPersistent, bool IsRecording, bool IsUsable)
{
    /// <summary>Returns null for qemu's internal bitmaps, which have no name.</summary>
    public static DirtyBitmap? Parse(JsonNode? bitmap) =>
        (string?)bitmap?["name"] is { } name
            ? new(
                name,
                (bool)bitmap["persistent"]!,
                (bool)bitmap["recording"]!,
                (bool?)bitmap["inconsistent"] != true && !(bool)bitmap["busy"]!
            )
            : null;
}
