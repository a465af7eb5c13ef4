using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>A directory of a snapshot. The directory that holds a volume image appears as one file.</summary>
internal sealed class TreeListing(SnapshotRoot root, UInt128 parent, Tree tree, MountedImage? image) : IDirectoryListing
{
    public int Count => tree.Nodes.Count;

    public (string Name, MountNode Node) this[int index] => (tree.Nodes[index].Name, Wrap(tree.Nodes[index]));

    public static async ValueTask<IDirectoryListing> LoadAsync(
        SnapshotRoot root,
        UInt128 parent,
        BlobId id,
        CancellationToken cancellationToken
    )
    {
        var tree = await root.Source.LoadTreeAsync(id).WaitAsync(cancellationToken);
        var image = await root.Source.FindImageAsync(root.Snapshot).WaitAsync(cancellationToken);
        return new TreeListing(root, parent, tree, image);
    }

    public MountNode? Find(string name) => tree.Find(name) is { } node ? Wrap(node) : null;

    private MountNode Wrap(Node node) =>
        image is not null && node.Subtree == image.Reader.Image.Tree
            ? new ImageNode(MountNode.KeyOf(parent, node.Name), root, image)
            : new StoredNode(KeyOf(node), root, node);

    // An inode that was freed and reused during the backup has other content, and is not a link to the first.
    private UInt128 KeyOf(Node node) =>
        node is { Links: > 1, Type: not NodeType.Directory }
            ? MountNode.KeyOf(
                root.Key,
                $"/{node.DeviceId}/{node.Inode}/{node.Type}/{node.LinkTarget}/{string.Concat(node.Content ?? [])}"
            )
            : MountNode.KeyOf(parent, node.Name);
}
