using Holdfast.Protection.Backups;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// Replaces older WAL snapshots with a few that have the same files (ADR 138). It can be killed anywhere: no part is
/// removed before its merged snapshot was read back, and the next merge removes the parts that are left.
/// </summary>
public sealed class WalMerge(VaultRepository vault, Action<string> warn, TimeProvider time)
{
    private const int TreesAhead = 16;

    /// <summary>Merges the WAL of all databases. The caller holds no lock.</summary>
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
            warn($"WAL snapshots were not merged: {error.Message}");
            return default;
        }
    }

    internal async Task<List<MergedSnapshot>> WriteAsync(CancellationToken cancellationToken)
    {
        if ((await PlanAsync(cancellationToken)).Count == 0)
            return [];
        await using var held = await VaultLock.ShareAsync(vault, time, cancellationToken);
        return await held.WhileHeldAsync(token => WriteAsync(held, token), cancellationToken);
    }

    private async Task<List<List<DatabaseSnapshot>>> PlanAsync(CancellationToken token)
    {
        var databases = (await DatabaseCatalog.ListAsync(vault, token)).Select(entry => entry.Snapshot).ToList();
        return databases.Count == 0
            ? []
            : WalMergePlanner.Plan(await SnapshotPins.MarkAsync(vault, databases, token), time.GetUtcNow());
    }

    private async Task<List<MergedSnapshot>> WriteAsync(VaultLock held, CancellationToken token)
    {
        var runs = await PlanAsync(token); // A prune may have removed a part's data before the lock was taken.
        await vault.LoadIndexAsync(token);
        // With an index of its own, it reads its trees back from the vault and not from the cache.
        await using var writer = vault.Reopen(new());
        List<MergedSnapshot> merged = [];
        foreach (var parts in runs)
        {
            if (await TryReadAsync(parts, token) is not var (files, whole))
                continue;
            if (whole is null)
            {
                var root = await new LogFileWriter(writer, time).SaveTreesAsync("wal", files, token);
                await writer.FlushAsync(token);
                await new StoredFiles(writer).ListAsync(root, "wal", token);
                var snapshot = WalMergePlanner.Describe(parts, root, files);
                whole = await new SnapshotRecorder().WriteAsync(vault, held, snapshot, token);
            }

            merged.Add(new(whole, [.. parts.Select(part => part.Snapshot).Where(part => part.Id != whole.Id)]));
        }

        vault.UnloadIndex();
        return merged;
    }

    /// <returns>The files of all parts, and the part that already stands for the others, if one does.</returns>
    private async Task<(Tree Files, Snapshot? Whole)?> TryReadAsync(
        List<DatabaseSnapshot> parts,
        CancellationToken token
    )
    {
        var stored = new StoredFiles(vault);
        SortedDictionary<string, Node> files = new(StringComparer.Ordinal);
        (int Files, Snapshot? Snapshot) largest = default;
        try
        {
            await foreach (var (part, tree) in ReadAhead.SelectAsync(parts, TreesAhead, ReadAsync, token))
            {
                foreach (var node in tree.Nodes)
                {
                    // Only the same blobs will do: the copy that stays could be the damaged one.
                    if (
                        !files.TryAdd(node.Name, node)
                        && !(node.Content ?? []).SequenceEqual(files[node.Name].Content ?? [])
                    )
                        return Skip($"They have two versions of {node.Name}.");
                }

                // Of two with the same files, a copy stays. The next vault copy would bring it back otherwise.
                var winsTie = tree.Nodes.Count == largest.Files && part.Original is not null;
                if (part.Time == parts[^1].Snapshot.Time && (tree.Nodes.Count > largest.Files || winsTie))
                    largest = (tree.Nodes.Count, part);
            }
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return Skip(error.Message);
        }

        return files.Count == 0
            ? Skip("They have no files.")
            : (new([.. files.Values]), largest.Files == files.Count ? largest.Snapshot : null);

        async Task<(Snapshot, Tree)> ReadAsync(DatabaseSnapshot part, CancellationToken stop) =>
            (part.Snapshot, await WalFiles.ListAsync(stored, part, stop));

        (Tree, Snapshot?)? Skip(string cause)
        {
            var range = $"{parts[0].Snapshot.ShortId} to {parts[^1].Snapshot.ShortId}";
            warn($"The WAL snapshots {range} of '{parts[0].Facts.Name}' were not merged. {cause}");
            return null;
        }
    }
}
