using Holdfast.Agent.Resources.Disks;
using Holdfast.Protection.Images;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>What a snapshot holds for a volume.</summary>
/// <param name="Path">The image or the directory in the snapshot.</param>
/// <param name="Bytes">An image's length, or the least space that the files need.</param>
internal sealed record SnapshotContent(bool IsImage, string Path, long Bytes)
{
    /// <summary>Gets the UUID of the ext or XFS file system in an image.</summary>
    public string? ImageUuid { get; init; }

    /// <summary>Gets how many references to data the vault cannot supply.</summary>
    public long MissingBlobs { get; init; }

    /// <summary>Reads all of the snapshot's trees for a volume; null if it has neither an image nor that directory.</summary>
    public static async Task<SnapshotContent?> ReadAsync(
        AvailableBlobs vault,
        Snapshot snapshot,
        string directory,
        CancellationToken cancellationToken
    )
    {
        if (await Protection.Volumes.ImageSnapshot.FindAsync(vault, snapshot, cancellationToken) is { } image)
        {
            var (_, missing) = await vault.MeasureAsync(image.Tree, cancellationToken);
            var start = new byte[4096];
            if (missing == 0)
                await new ImageReader(image, vault).ReadAsync(0, start, cancellationToken);
            return new(IsImage: true, snapshot.Paths[0], image.Layout.Length)
            {
                ImageUuid = DiskInspector.UuidOf(start),
                MissingBlobs = missing,
            };
        }

        try
        {
            var tree = await TreeRestore.FindAsync(vault, snapshot.Tree, directory, cancellationToken);
            var (bytes, missing) = await vault.MeasureAsync(tree, cancellationToken);
            return new(IsImage: false, directory, bytes) { MissingBlobs = missing };
        }
        catch (HoldfastException error) when (error.Code == "snapshot.path-not-found")
        {
            return null;
        }
    }
}
