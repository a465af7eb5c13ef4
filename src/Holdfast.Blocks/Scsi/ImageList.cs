namespace Holdfast.Blocks.Scsi;

internal sealed record SavedImages(int Version, IReadOnlyList<string> Images);

/// <summary>
/// The image files of a state directory. Serial numbers and reservations belong to LUNs, so each LUN must keep its
/// disk. The recovery's record does the same for snapshots.
/// </summary>
public static class ImageList
{
    /// <summary>Records absolute paths. Images may be added or left out only at the end.</summary>
    /// <exception cref="HoldfastException"><c>iscsi.other-images</c> or <c>iscsi.state-*</c>.</exception>
    public static void Ensure(string statePath, IReadOnlyList<string> images)
    {
        var path = Path.Join(statePath, "images.json");
        var type = TargetStateJson.Default.SavedImages;
        const string Hint = "Restore the file, or delete it and list the images in their original order.";
        var saved = TargetStateFile.Load(path, type, _ => true, Hint)?.Images ?? [];
        if (images.Zip(saved).Any(pair => pair.First != pair.Second))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "iscsi.other-images",
                $"The state directory {Path.GetDirectoryName(statePath)} belongs to these images, in this order: "
                    + $"{string.Join(", ", saved)}.",
                "List them first and add new images at the end, or choose another state directory."
            );
        }

        if (images.Count > saved.Count)
            TargetStateFile.Save(path, new(TargetStateFile.NewestVersion, images), type);
    }
}
