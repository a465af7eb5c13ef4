using Holdfast.Linux.Fuse;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>Something that a backup recorded.</summary>
internal sealed class StoredNode(UInt128 key, SnapshotRoot root, Node node) : MountNode(key)
{
    public override FuseAttributes Attributes => AttributesOf(node, ContentLength());

    public override string LinkTarget => node.LinkTarget;

    public override IReadOnlyList<ExtendedAttribute> ExtendedAttributes => node.ExtendedAttributes;

    public override ValueTask<IDirectoryListing> ListAsync(CancellationToken cancellationToken) =>
        TreeListing.LoadAsync(
            root,
            Key,
            node.Subtree ?? throw Damaged("tree.damaged", "has no tree"),
            cancellationToken
        );

    public override async ValueTask<IFileContent> OpenAsync(CancellationToken cancellationToken)
    {
        var blobs = node.Content ?? (node is { Type: NodeType.File, Size: 0 } ? [] : null);
        if (blobs is null)
            throw Damaged("tree.damaged", "has no content");

        var offsets = new long[blobs.Count + 1];
        if (!TryFindOffsets(blobs, offsets))
        {
            await root.Source.Blobs.Vault.RefreshIndexAsync(cancellationToken);
            if (!TryFindOffsets(blobs, offsets))
                throw Damaged("blob.missing", "has data that is in no index");
        }

        return new StoredFileContent(root.Source, blobs, offsets);
    }

    private bool TryFindOffsets(IReadOnlyList<BlobId> blobs, long[] offsets)
    {
        for (var i = 0; i < blobs.Count; i++)
        {
            if (!root.Source.Blobs.TryGetLength(BlobKind.Data, blobs[i], out var length))
                return false;
            offsets[i + 1] = offsets[i] + length;
        }

        return true;
    }

    // Old versions of restic recorded the size from before they read a growing file, so the blobs decide.
    private long ContentLength()
    {
        var offsets = new long[(node.Content?.Count ?? 0) + 1];
        return node.Content is { } blobs && TryFindOffsets(blobs, offsets)
            ? offsets[^1]
            : (long)Math.Min(node.Size, long.MaxValue - 511);
    }

    private HoldfastException Damaged(string code, string cause) =>
        new(
            ErrorKind.Conflict,
            code,
            $"'{ByteText.ToPrintable(node.Name)}' in snapshot {root.Snapshot.ShortId} {cause}.",
            "Check the vault: holdfast vault check"
        );
}
