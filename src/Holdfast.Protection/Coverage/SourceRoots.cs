using Holdfast.Protection.Patterns;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>Finds the sources of a snapshot in its tree, where a relative source lacks its parents.</summary>
internal sealed class SourceRoots(IBlobSource vault, Snapshot snapshot)
{
    private readonly Dictionary<BlobId, Tree> _trees = [];

    public Snapshot Snapshot => snapshot;

    /// <summary>Returns where a source is stored, or null. Without a record, the longest matching suffix counts.</summary>
    public async Task<string?> LocateAsync(string source, CancellationToken cancellationToken)
    {
        var coverage = SnapshotCoverage.Of(snapshot);
        if (coverage?.Roots.FirstOrDefault(root => PathParts.IsIn(source, root.Source)) is { } recorded)
            return PathParts.Clean($"{recorded.Location}/{source[recorded.Source.Length..]}");

        for (var slash = 0; slash >= 0; slash = source.IndexOf('/', slash + 1))
        {
            if (await FindAsync(source[slash..], cancellationToken) is not null)
                return source[slash..];
        }

        // A backup of "." stores the entries of its source at the top.
        return coverage is null && snapshot.Paths.Count == 1 ? "/" : null;
    }

    /// <summary>Returns the source directories and their places in the tree.</summary>
    public async Task<IReadOnlyList<SourceRoot>> ListAsync(CancellationToken cancellationToken)
    {
        if (SnapshotCoverage.Of(snapshot) is { } coverage)
            return coverage.Roots;
        List<SourceRoot> roots = [];
        foreach (var source in snapshot.Paths.Select(path => PathParts.Clean("/" + path)))
        {
            if (await LocateAsync(source, cancellationToken) is { } location)
                roots.Add(new(location, source));
        }

        return roots;
    }

    /// <summary>Returns the node at a path as a snapshot file records it, or null.</summary>
    public async Task<Node?> FindAsync(string location, CancellationToken cancellationToken)
    {
        var node = new Node
        {
            Name = "",
            Type = NodeType.Directory,
            Subtree = snapshot.Tree,
        };
        foreach (var name in location.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (node?.Subtree is not { } id)
                return null;
            if (!_trees.TryGetValue(id, out var tree))
                _trees[id] = tree = await Tree.LoadAsync(vault, id, cancellationToken);
            node = tree.Find(name) ?? tree.Nodes.FirstOrDefault(entry => ByteText.ToRecorded(entry.Name) == name);
        }

        return node;
    }
}
