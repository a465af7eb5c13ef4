using Holdfast.Protection.Backups;
using Holdfast.Protection.Machines;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Machines;

/// <summary>What turns the files of one machine backup into those of another. Equal directories are not read.</summary>
internal sealed class TreeChanges
{
    private readonly IBlobSource _vault;
    private bool _maySplitHardLinks;

    private TreeChanges(IBlobSource vault) => _vault = vault;

    /// <summary>Gets the entries to delete first, with all that is below them.</summary>
    public List<(string Directory, string Name)> Removed { get; } = [];

    /// <summary>Gets the paths to restore.</summary>
    public List<string> Changed { get; } = [];

    /// <summary>Returns null if every file must be compared instead, for example because the old tree was pruned.</summary>
    public static async Task<TreeChanges?> FindAsync(
        IBlobSource vault,
        BlobId old,
        BlobId next,
        CancellationToken token
    )
    {
        var changes = new TreeChanges(vault);
        try
        {
            await changes.CompareAsync("/", old, next, token);
            return changes._maySplitHardLinks ? null : changes;
        }
        catch (HoldfastException error) when (error.Kind is ErrorKind.NotFound or ErrorKind.Conflict)
        {
            return null;
        }
    }

    // Each volume snapshot has another device number.
    private static bool IsSame(Node before, Node node) =>
        (before with { DeviceId = node.DeviceId, AccessedAt = node.AccessedAt }).IsSame(node);

    private async Task CompareAsync(string directory, BlobId? old, BlobId next, CancellationToken token)
    {
        var before = old is { } id ? await Tree.LoadAsync(_vault, id, token) : Tree.Empty;
        var after = await Tree.LoadAsync(_vault, next, token);
        Removed.AddRange(
            before.Nodes.Where(node => after.Find(node.Name)?.Type != node.Type).Select(node => (directory, node.Name))
        );
        foreach (var node in after.Nodes)
        {
            var path = SnapshotPaths.Join(directory, node.Name);
            var earlier = before.Find(node.Name) is { } found && found.Type == node.Type ? found : null;
            if (path == MachineSnapshot.MetadataDirectory || (earlier is not null && IsSame(earlier, node)))
                continue;
            Changed.Add(path);
            if (node.Subtree is { } subtree && subtree != earlier?.Subtree)
                await CompareAsync(path, earlier?.Subtree, subtree, token);

            // A file that moved with its directory has a new path, but its other names look unchanged.
            if (
                node is { Subtree: null, Links: > 1 }
                && (old is null || (earlier is not null && earlier.Inode != node.Inode))
            )
                _maySplitHardLinks = true;
        }
    }
}
