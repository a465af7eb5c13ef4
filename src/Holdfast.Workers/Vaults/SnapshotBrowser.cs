using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Lists, finds and compares the files of snapshots, in a vault whose index is loaded.</summary>
internal sealed class SnapshotBrowser(VaultRepository vault, Action<string> warn, TimeProvider time)
{
    /// <param name="directory">Null for the choice's own path; without one, the whole snapshot is listed.</param>
    /// <param name="inside">Set to list the file systems inside an image. Some entries may be unreadable.</param>
    public async IAsyncEnumerable<FoundNode> ListAsync(
        SnapshotChoice choice,
        SnapshotFilter filter,
        string? directory,
        bool recursive,
        InsideImage? inside,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var use = new SnapshotUse(inside is null ? choice.Path : "") { IsInspection = true };
        var snapshot = await SnapshotFinder.FindAsync(vault, choice, filter, use, warn, cancellationToken);
        var path = directory ?? choice.Path;
        await using var image = inside is null
            ? null
            : await inside.OpenAsync(vault, snapshot, [InsideImage.Rooted(path)], warn, time, cancellationToken);
        path = image is null ? path : await image.ResolveAsync(path, explainsLinks: true, cancellationToken);
        var files = image is null ? null : ImageFileTree.ForListing(image);
        var (source, root) = (files ?? (IBlobSource)vault, files?.Root ?? snapshot.Tree);
        var node = await TreePath.FindAsync(source, root, path, cancellationToken);
        var at = "/" + path.Trim('/');
        if (node is { Type: not NodeType.Directory })
        {
            yield return new(at, node);
            yield break;
        }

        recursive |= node is null && directory is null;
        var nodes = TreePath.WalkAsync(source, node?.Subtree ?? root, at.TrimEnd('/'), recursive, cancellationToken);
        await foreach (var found in nodes)
            yield return found;
    }

    public IAsyncEnumerable<FoundNode> FindAsync(
        Snapshot snapshot,
        IReadOnlyList<string> patterns,
        bool ignoreCase,
        CancellationToken cancellationToken
    ) =>
        TreePath
            .WalkAsync(vault, snapshot.Tree, "", recursive: true, cancellationToken)
            .Where(found => patterns.Any(pattern => Matches(pattern.TrimEnd('/'), found, ignoreCase)));

    public async IAsyncEnumerable<Difference> CompareAsync(
        string first,
        string second,
        bool metadata,
        SnapshotFilter filter,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (before, after) = (SnapshotChoice.Parse(first), SnapshotChoice.Parse(second));
        var (old, now, path) = (await RootAsync(before), await RootAsync(after), before.Path.TrimEnd('/'));
        await foreach (var one in TreeDifference.CompareAsync(vault, old, now, path, metadata, cancellationToken))
            yield return one;

        async Task<BlobId> RootAsync(SnapshotChoice choice)
        {
            var use = new SnapshotUse(choice.Path) { IsInspection = true };
            var root = (await SnapshotFinder.FindAsync(vault, choice, filter, use, warn, cancellationToken)).Tree;
            var node = await TreePath.FindAsync(vault, root, choice.Path, cancellationToken);
            return node is null
                ? root
                : node.Subtree
                    ?? throw new HoldfastException(
                        ErrorKind.Invalid,
                        "snapshot.not-directory",
                        $"'{choice.Path}' is not a directory.",
                        "Name directories to compare."
                    );
        }
    }

    private static bool Matches(string pattern, FoundNode found, bool ignoreCase)
    {
        var name = pattern.Contains('/', StringComparison.Ordinal) ? found.Path : found.Node.Name;
        return FileSystemName.MatchesSimpleExpression(
            pattern,
            ByteText.HasEscapes(pattern) ? name : ByteText.ToPrintable(name),
            ignoreCase
        );
    }
}
