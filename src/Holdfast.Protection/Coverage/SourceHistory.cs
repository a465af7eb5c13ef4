using Holdfast.Protection.Patterns;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Browsing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Coverage;

/// <summary>Looks up what a source held in the last snapshot that did not miss it.</summary>
/// <param name="snapshots">The earlier snapshots of the same host, oldest first.</param>
internal sealed class SourceHistory(IBlobSource vault, IEnumerable<Snapshot> snapshots, SourceFilter filter)
{
    private Dictionary<string, SourceRoots>? _baselines;

    public Snapshot? BaselineOf(string source) => Find(source)?.Snapshot;

    public Task<ContentLevel> LevelOfAsync(string source, CancellationToken token) =>
        LevelAtAsync(source, ByteText.ToRecorded(source), token);

    /// <param name="path">The source or a path below it, as recorded.</param>
    public async Task<ContentLevel> LevelAtAsync(string source, string path, CancellationToken cancellationToken)
    {
        if (Find(source) is not { } baseline)
            return ContentLevel.None;
        try
        {
            return
                await baseline.LocateAsync(path, cancellationToken) is { } location
                && await baseline.FindAsync(location, cancellationToken) is { } node
                ? await LevelOfAsync(node, cancellationToken)
                : ContentLevel.None;
        }
        catch (HoldfastException damaged) when (VaultErrors.IsLoss(damaged))
        {
            // A snapshot that cannot be read is no evidence that the source was empty.
            return ContentLevel.Data;
        }
    }

    private async Task<ContentLevel> LevelOfAsync(Node node, CancellationToken cancellationToken)
    {
        var level = SourceTally.LevelOf(node, filter);
        if (node.Subtree is not { } tree)
            return level;

        await foreach (var found in TreePath.WalkAsync(vault, tree, "", recursive: true, cancellationToken))
        {
            var own = SourceTally.LevelOf(found.Node, filter);
            level = own > level ? own : level;
            if (level == ContentLevel.Data)
                break;
        }

        return level;
    }

    private SourceRoots? Find(string source) =>
        (_baselines ??= FindBaselines()).GetValueOrDefault(ByteText.ToRecorded(source));

    private Dictionary<string, SourceRoots> FindBaselines()
    {
        Dictionary<string, SourceRoots> baselines = new(StringComparer.Ordinal);
        foreach (var snapshot in snapshots)
        {
            var roots = new SourceRoots(vault, snapshot);
            foreach (var path in snapshot.Paths.Select(PathParts.Clean).Except(snapshot.Facts.MissedSources))
                baselines[path] = roots;
        }

        return baselines;
    }
}
