namespace Holdfast.Protection.Images;

/// <summary>How to read the bytes of an image as a disk.</summary>
/// <param name="Format">One of <see cref="ImageFormats.All"/>; null if unknown, which is used as raw.</param>
/// <param name="SectorSize">The logical sector size in bytes; null if unknown.</param>
/// <param name="BackingFile">The path, in the same snapshot, of the image that this one is based on.</param>
public sealed record ImageDescription(string? Format = null, int? SectorSize = null, string? BackingFile = null)
{
    public const int MaxBackingFiles = 32;

    public static ImageDescription Unknown { get; } = new();

    [System.Text.Json.Serialization.JsonIgnore]
    public bool IsContainer => Format is not (null or ImageFormats.Raw);
}
