using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Nbd;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>How to open the file systems inside an image.</summary>
/// <param name="Paths">What will be read, as the user wrote it: paths or patterns.</param>
public sealed record InsideRequest(Snapshot Snapshot, IReadOnlyList<string> Paths)
{
    /// <summary>Gets the images of the guest's other disks.</summary>
    public IReadOnlyList<Snapshot> With { get; init; } = [];

    public IReadOnlyList<string> LuksKeyFiles { get; init; } = [];

    public ImageOptions Image { get; init; } = ImageOptions.Recorded;

    /// <summary>Gets whether this host's kernel reads the file systems, even if a helper VM could.</summary>
    public bool HostMount { get; init; }

    /// <summary>Gets whether the helper VM may serve other commands too, and stay for the next one.</summary>
    public bool SharesHelper { get; init; }
}

internal sealed record OpenedDisk(string Identity, ISparseImage Device, int SectorSize);
