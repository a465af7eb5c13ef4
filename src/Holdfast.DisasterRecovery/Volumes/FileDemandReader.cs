using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Measures a directory of a snapshot from its trees and the index. It reads no file content.</summary>
/// <param name="accounts">Is asked for the accounts of every file.</param>
internal sealed class FileDemandReader(AvailableBlobs vault, AccountMap accounts)
{
    // The chunker cuts a run of zeros into blobs of its minimum size.
    private static readonly BlobId Zeros = BlobId.Of(new byte[512 << 10]);

    private readonly HashSet<(ulong Device, ulong Inode)> _linked = [];

    public FileDemand Demand { get; } = new();

    /// <summary>Gets the size of the files' content, without holes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets how many references to data the vault cannot supply.</summary>
    public long MissingBlobs { get; private set; }

    /// <param name="skipped">The directories whose content is on other disks.</param>
    public async Task ReadAsync(
        BlobId root,
        string directory,
        IReadOnlyCollection<string> skipped,
        CancellationToken cancellationToken
    )
    {
        var pending = new Stack<(BlobId Tree, string Path)>([(root, directory)]);
        while (pending.TryPop(out var next))
        {
            // The local cache may still have a tree that the vault has lost.
            if (!vault.TryGetLength(BlobKind.Tree, next.Tree, out _))
            {
                MissingBlobs++;
                continue;
            }

            IReadOnlyList<Node> nodes = skipped.Contains(next.Path)
                ? []
                : (await Tree.LoadAsync(vault, next.Tree, cancellationToken)).Nodes;
            Demand.AddDirectory(nodes);
            foreach (var node in nodes)
            {
                if (node.Subtree is { } subtree)
                    pending.Push((subtree, $"{next.Path}/{node.Name}"));
                if (node.Subtree is not null || node.Links <= 1 || _linked.Add((node.DeviceId, node.Inode)))
                    Add(node);
            }
        }
    }

    private void Add(Node node)
    {
        accounts.Apply(node);
        var (bytes, compressed, isSparse) = (0L, 0L, false);
        foreach (var id in node.Content ?? [])
        {
            if (!vault.TryFind(BlobKind.Data, id, out var blob))
                MissingBlobs++;
            else if (id == Zeros)
                isSparse = true;
            else
            {
                bytes += blob.ContentLength;
                compressed += Math.Min(blob.ContentLength, blob.Length - PackedBlob.SealBytes);
            }
        }

        // A file with one long hole probably has shorter ones, which only its compressed size reveals.
        Bytes += bytes;
        Demand.AddInode(node, new(isSparse ? compressed : bytes, bytes), compressed);
    }
}
