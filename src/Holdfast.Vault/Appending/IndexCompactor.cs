using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Appending;

/// <summary>
/// Combines the small index files that log backups leave, without the cost of a prune (ADR 138). It can be killed
/// anywhere: no file is removed before its successor was read back.
/// </summary>
public sealed class IndexCompactor(VaultRepository vault, TimeProvider time)
{
    private const long SmallFileBytes = 128 << 10;
    private const int MinFiles = 16;

    // They must be removed within one exclusive turn, and held in memory.
    private const int MaxFiles = 1000;
    private const long MaxBytes = 8 << 20;

    /// <summary>Does nothing while a prune runs. The caller holds no lock, and may delete in the vault.</summary>
    /// <returns>The number of files that were removed.</returns>
    public async Task<int> RunAsync(CancellationToken token)
    {
        // A prune's plan depends on the index files, and a successor must list no pack that it removes.
        await using var held = (await new LockRequest(vault, LockKind.Prune, time).TryTakeAsync(token)).Held;
        return held is null ? 0 : await held.WhileHeldAsync(going => CompactAsync(held, going), token);
    }

    private async Task<int> CompactAsync(VaultLock held, CancellationToken token)
    {
        var files = await ReadAsync(Choose(await vault.ListIndexFilesAsync(token)), token);
        if (files.Count < MinFiles)
            return 0;

        var (turns, removed) = (new ExclusiveTurns(vault, time), 0);
        await turns.RunAsync(LockRules.BriefPatience, ReplaceAsync, token);
        return removed;

        // Writing only now leaves no duplicates if the lock cannot be had.
        async Task ReplaceAsync(VaultLock exclusive, CancellationToken going)
        {
            await held.EnsureHeldAsync(going);
            await SaveAsync([.. files.Values.SelectMany(blobs => blobs)], going);
            Queue<string[]> batches = new(files.Keys.Chunk(vault.Locking.ChangesAtOnce));
            while (batches.Count > 0)
                await turns.DrainAsync(batches, exclusive, RemoveAsync, going);
        }

        async ValueTask RemoveAsync(string name, CancellationToken going)
        {
            await vault.Backend.RemoveAsync(new(VaultFileKind.Index, name), going);
            Interlocked.Increment(ref removed);
        }
    }

    // Markers and damage records have a meaning of their own.
    private static List<string> Choose(Dictionary<string, long> lengths)
    {
        var total = 0L;
        var small = lengths
            .Where(file => file.Value is > AppendMarkers.FileBytes and < SmallFileBytes)
            .Where(file => !DamageRecord.HasLength(file.Value))
            .OrderBy(file => file.Value)
            .Take(MaxFiles)
            .TakeWhile(file => (total += file.Value) <= MaxBytes)
            .Select(file => file.Key)
            .ToList();
        return small.Count < MinFiles ? [] : small;
    }

    /// <summary>Leaves a damaged file for the check to find.</summary>
    private async Task<ConcurrentDictionary<string, List<PackedBlob>>> ReadAsync(
        IEnumerable<string> names,
        CancellationToken token
    )
    {
        ConcurrentDictionary<string, List<PackedBlob>> files = [];
        await Parallel.ForEachAsync(
            names,
            new ParallelOptions { MaxDegreeOfParallelism = vault.Locking.ChangesAtOnce, CancellationToken = token },
            async (name, stop) =>
            {
                try
                {
                    files[name] = (await vault.LoadIndexFileAsync(new(VaultFileKind.Index, name), stop)).Blobs;
                }
                catch (HoldfastException error) when (VaultErrors.IsLoss(error))
                {
                    // It stays in the vault.
                }
            }
        );
        return files;
    }

    private async Task SaveAsync(HashSet<PackedBlob> blobs, CancellationToken token)
    {
        var packs = blobs.GroupBy(blob => blob.Pack, (_, all) => all.OrderBy(blob => blob.Offset).ToList()).ToList();
        foreach (var name in await vault.SaveIndexAsync(packs, [], token))
        {
            var file = new VaultFile(VaultFileKind.Index, name);
            vault.Evict(file);
            blobs.ExceptWith((await vault.LoadIndexFileAsync(file, token)).Blobs);
        }

        if (blobs.Count > 0)
            throw new InvalidOperationException("The new index lacks entries. Nothing was removed.");
    }
}
