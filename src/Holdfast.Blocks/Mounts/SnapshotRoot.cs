using Holdfast.Linux.Fuse;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Mounts;

/// <summary>The top directory of a snapshot.</summary>
internal sealed class SnapshotRoot(UInt128 key, MountSource source, Snapshot snapshot, BlobId tree) : MountNode(key)
{
    public MountSource Source => source;

    public Snapshot Snapshot => snapshot;

    public override FuseAttributes Attributes => Synthetic(DirectoryType | 0b101_101_101, snapshot.Time);

    public override ValueTask<IDirectoryListing> ListAsync(CancellationToken cancellationToken) =>
        TreeListing.LoadAsync(this, Key, tree, cancellationToken);
}
