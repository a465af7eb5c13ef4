using Holdfast.Blocks.Disks;
using Holdfast.Blocks.Nbd;
using Holdfast.Blocks.State;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>The image of a snapshot.</summary>
/// <param name="Container">The guest's disk, if the image is a container file that can be decoded.</param>
internal sealed record MountedImage(ImageReader Reader, StoredDisk? Container)
{
    public long Length => Container?.Length ?? Reader.Length;
}

/// <summary>The vault and the caches that all files of a mount share.</summary>
internal sealed class MountSource(PinnedBlobSource source, ProblemLog problems, MountOptions options, TimeProvider time)
{
    private const int BlobOverhead = 512;
    private const int MaxTreeWeight = 16 << 20;

    private readonly LoadCache<BlobId, Tree> _trees = new(24 << 20);
    private readonly LoadCache<BlobId, byte[]> _blobs = new(48 << 20);
    private readonly LoadCache<string, MountedImage?> _images = new(8);

    public PinnedBlobSource Blobs => source;

    /// <summary>Loads a tree. Its weight is capped, so that a huge directory stays cached beside its parents.</summary>
    public Task<Tree> LoadTreeAsync(BlobId id) =>
        _trees.Start(
            id,
            token => Tree.LoadAsync(source, id, token),
            Math.Min(Weight(BlobKind.Tree, id), MaxTreeWeight)
        );

    public Task<byte[]> LoadBlobAsync(BlobId id) =>
        _blobs.Start(id, token => source.LoadAsync(BlobKind.Data, id, token), Weight(BlobKind.Data, id));

    /// <summary>Returns a snapshot's image; null if it is a snapshot of files.</summary>
    public async Task<MountedImage?> FindImageAsync(Snapshot snapshot) =>
        snapshot.Facts.Volumes.Count == 0
            ? null
            : await _images.Start(snapshot.Id, async token =>
                await ImageSnapshot.FindAsync(source, snapshot, token) is { } image
                    ? new(new(image, source), await FindContainerAsync(snapshot, token))
                    : null
            );

    public Task<ISparseImage> OpenAsync(StoredDisk disk, CancellationToken cancellationToken) =>
        disk.OpenAsync(error => MountErrors.Report(problems, error), time, cancellationToken);

    private async Task<StoredDisk?> FindContainerAsync(Snapshot snapshot, CancellationToken cancellationToken)
    {
        try
        {
            var disk = await StoredDisk.FindAsync(source, snapshot, options.Image, options.Warn, cancellationToken);
            return disk.IsContainer ? disk : null;
        }
        catch (HoldfastException error) when (error.Code == "image.undecodable" && options.Image.Format is null)
        {
            options.Warn($"{error.Message} The mount shows the file itself.");
            return null;
        }
    }

    private int Weight(BlobKind kind, BlobId id) =>
        BlobOverhead + (source.TryGetLength(kind, id, out var size) ? size : 0);
}
