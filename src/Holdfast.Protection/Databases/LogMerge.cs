using Holdfast.Protection.Backups;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>
/// Replaces any engine's older log snapshots with a few that have the same files (ADR 138). It can be killed anywhere:
/// no part is removed before its merged snapshot was read back, and the next merge removes the parts that are left.
/// </summary>
public sealed class LogMerge(VaultRepository vault, Action<string> warn, TimeProvider time)
{
    private const int TreesAhead = 16;

    /// <summary>Gets the name of the only database to merge; null for all.</summary>
    public string? Database { get; init; }

    /// <summary>Gets the test for the log snapshots that may be merged; null for all.</summary>
    public Predicate<Snapshot>? MayMerge { get; init; }

    /// <summary>Gets the number of snapshots below which nothing is merged.</summary>
    public int MinimumParts { get; init; } = 1;

    /// <summary>Gets the number of parts after which the later periods are left for the next merge.</summary>
    public int EnoughParts { get; init; } = int.MaxValue;

    /// <summary>Counts the snapshots that a merge would replace if all are readable. It only lists.</summary>
    /// <param name="gone">The snapshots that count as forgotten.</param>
    public async Task<int> PreviewAsync(IEnumerable<Snapshot> gone, CancellationToken token) =>
        (await PlanAsync(gone, token)).Sum(parts => parts.Count);

    /// <summary>Merges the log. The caller holds no lock.</summary>
    public async Task<MergeStatistics> RunAsync(CancellationToken cancellationToken)
    {
        vault.Locking.RequireEnabled();
        try
        {
            var merged = await WriteAsync(cancellationToken);
            return await MergedSnapshot.RemovePartsAsync(vault, merged, time, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            // The prune that follows is what frees space.
            warn($"Log snapshots were not merged: {error.Message}");
            return default;
        }
    }

    internal async Task<List<MergedSnapshot>> WriteAsync(CancellationToken cancellationToken)
    {
        if (await PreviewAsync([], cancellationToken) < MinimumParts)
            return [];
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        return await held.WhileHeldAsync(token => WriteAsync(held, token), cancellationToken);
    }

    private async Task<List<List<DatabaseSnapshot>>> PlanAsync(IEnumerable<Snapshot> gone, CancellationToken token)
    {
        var databases = (await DatabaseCatalog.ListAsync(vault, token))
            .Where(entry => Database is null || entry.Facts.Name == Database)
            .Where(entry => entry.IsBase || MayMerge?.Invoke(entry.Snapshot) != false)
            .Select(entry => entry.Snapshot)
            .ExceptBy(gone.Select(snapshot => snapshot.Id), snapshot => snapshot.Id)
            .ToList();
        return databases.Count == 0
            ? []
            : LogMergePlanner.Plan(await SnapshotPins.MarkAsync(vault, databases, token), time.GetUtcNow());
    }

    private async Task<List<MergedSnapshot>> WriteAsync(VaultLock held, CancellationToken token)
    {
        var runs = await PlanAsync([], token); // A prune may have removed a part's data before the lock was taken.
        await vault.LoadIndexAsync(token);
        // With an index of its own, it reads its trees back from the vault and not from the cache.
        await using var writer = vault.Reopen(new());
        List<MergedSnapshot> merged = [];
        foreach (var parts in runs)
        {
            if (await TryReadAsync(parts, token) is not var (files, replaced, whole))
                continue;
            if (whole is null)
            {
                var list = await MergedPart.SaveAsync(writer, replaced, files.Nodes[0], token);
                var directory = parts[0].LogRules!.Directory;
                var root = await new LogFileWriter(writer, time).SaveTreesAsync(directory, files, [list], token);
                await writer.FlushAsync(token);
                var stored = new StoredFiles(writer);
                await stored.ListAsync(root, directory, token);
                await stored.ReadAsync(list, token);
                var snapshot = LogMergePlanner.Describe(parts, replaced.Min(part => part.Time), root, files);
                whole = await new SnapshotRecorder().WriteAsync(vault, held, snapshot, token);
            }

            merged.Add(new(whole, [.. parts.Select(part => part.Snapshot).Where(part => part.Id != whole.Id)]));
            if (merged.Sum(one => one.Parts.Count) >= EnoughParts)
                break;
        }

        vault.UnloadIndex();
        return merged;
    }

    /// <returns>All files, all parts with their own parts, and any part that already stands for the rest.</returns>
    private async Task<(Tree Files, List<MergedPart> Replaced, Snapshot? Whole)?> TryReadAsync(
        List<DatabaseSnapshot> parts,
        CancellationToken token
    )
    {
        var (stored, rules) = (new StoredFiles(vault), parts[0].LogRules!);
        SortedDictionary<string, Node> files = new(StringComparer.Ordinal);
        List<MergedPart> replaced = [];
        (int Files, Snapshot? Snapshot) whole = default;
        try
        {
            await foreach (var (part, tree, earlier) in ReadAhead.SelectAsync(parts, TreesAhead, ReadAsync, token))
            {
                foreach (var node in tree.Nodes)
                {
                    // Copies with different blobs are both read, so the one that stays is not damaged.
                    if (
                        !files.TryAdd(node.Name, node)
                        && !await stored.AreSameLogAsync(rules, node, files[node.Name], token)
                    )
                        return Skip($"They have two versions of {node.Name}.");
                }

                replaced.AddRange([.. earlier, MergedPart.Of(part)]);
                HashSet<string> covered = [part.Snapshot.Id, .. earlier.Select(one => one.Id)];
                if (parts.TrueForAll(other => covered.Contains(other.Snapshot.Id)))
                    whole = (tree.Nodes.Count, part.Snapshot);
            }
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return Skip(error.Message);
        }

        return files.Count == 0
            ? Skip("They have no files.")
            : (new([.. files.Values]), [.. replaced.Distinct()], whole.Files == files.Count ? whole.Snapshot : null);

        async Task<(DatabaseSnapshot, Tree, List<MergedPart>)> ReadAsync(DatabaseSnapshot part, CancellationToken stop)
        {
            var tree = await stored.ListAsync(part.Snapshot.Tree, rules.Directory, stop)
                ?? throw DatabaseErrors.Damaged(part, "its log is missing");
            return (part, tree, await MergedPart.ListAsync(stored, part, stop));
        }

        (Tree, List<MergedPart>, Snapshot?)? Skip(string cause)
        {
            var range = $"{parts[0].Snapshot.ShortId} to {parts[^1].Snapshot.ShortId}";
            warn($"The log snapshots {range} of '{parts[0].Facts.Name}' were not merged. {cause}");
            return null;
        }
    }
}
