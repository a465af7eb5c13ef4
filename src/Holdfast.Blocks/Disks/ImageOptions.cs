namespace Holdfast.Blocks.Disks;

/// <summary>What the user says about an image. It takes the place of what the backup recorded.</summary>
/// <param name="Format">One of <see cref="ImageFormats.All"/>.</param>
public sealed record ImageOptions(string? Format = null, int? SectorSize = null)
{
    public static ImageOptions Recorded { get; } = new();
}
