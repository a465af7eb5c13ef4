using Holdfast.Blocks.State;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>The vault and the caches that all files of a mount share.</summary>
internal sealed class MountSource(PinnedBlobSource source)
{
    private const int BlobOverhead = 512;
    private const int MaxTreeWeight = 16 << 20;

    private readonly LoadCache<BlobId, Tree> _trees = new(24 << 20);
    private readonly LoadCache<BlobId, byte[]> _blobs = new(48 << 20);
    private readonly LoadCache<string, ImageReader?> _images = new(8);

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

    /// <summary>Returns the reader of a snapshot's image; null if it is a snapshot of files.</summary>
    public async Task<ImageReader?> FindImageAsync(Snapshot snapshot) =>
        snapshot.Facts.Volumes.Count == 0
            ? null
            : await _images.Start(snapshot.Id, async token =>
                await ImageSnapshot.FindAsync(source, snapshot, token) is { } image ? new(image, source) : null
            );

    private int Weight(BlobKind kind, BlobId id) =>
        BlobOverhead + (source.TryGetLength(kind, id, out var size) ? size : 0);
}
