using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Pruning;

/// <summary>Removes what no snapshot needs. Needs an exclusive lock.</summary>
/// <remarks>
/// Can stop anywhere: a pack goes only when no index file lists it any more, and an index file only when others list all that is used of it. What a
/// stopped prune leaves are packs that nobody lists or that are listed twice, and blobs that are there twice; the next one removes them.
/// </remarks>
public sealed class Pruner(VaultRepository vault, TimeProvider time, IProgress<PruneProgress>? progress = null)
{
    private const int FilesAtOnce = 4;
    private const int PacksReadAtOnce = 2;

    /// <summary>Finds out what is used and plans. Reads the index anew; changes nothing.</summary>
    /// <param name="options">How much is repacked.</param>
    /// <param name="gone">Snapshots that count as removed, for the preview of a forget; not for carrying it out.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="HoldfastException">What <see cref="PrunePlanner"/> refuses, or a snapshot or tree that cannot be read: what it needs is not known.</exception>
    public async Task<PreparedPrune> PlanAsync(PruneOptions options, IReadOnlyCollection<Snapshot> gone, CancellationToken cancellationToken)
    {
        progress?.Report(new(PruneStage.Plan, 0, 0));
        var glance = await VaultGlance.TakeAsync(vault, cancellationToken);
        await vault.LoadWholeIndexAsync(cancellationToken);
        var without = gone.Select(snapshot => snapshot.Id).ToHashSet();
        var snapshots = await SnapshotFiles.ListAsync(vault, unreadable: null, cancellationToken);
        var roots = snapshots.Where(snapshot => !without.Contains(snapshot.Id)).Select(snapshot => snapshot.Tree);
        var used = await TreeWalker.FindUsedAsync(vault, roots, cancellationToken);
        var packs = await ListPacksAsync(vault, cancellationToken);
        if (snapshots.Count == 0 && packs.Count > 0) RcloneBackend.RequireReliableEmptyListing(vault.Backend);
        var plan = PrunePlanner.Plan(new() { Used = used, Index = IndexEntries.Once(vault.Index), Packs = packs, Version = vault.Config.Version }, options);
        return new(plan, packs, glance);
    }

    /// <summary>Carries a plan out.</summary>
    /// <exception cref="HoldfastException"><c>lock.lost</c>, <c>prune.vault-changed</c>, or what the back end says; nothing that is used is lost.</exception>
    public Task RunAsync(PreparedPrune prune, VaultLock held, CancellationToken cancellationToken) => held.WhileHeldAsync(async going =>
    {
        // Whoever wrote these held a lock then and holds none now, or has lost it and must give up anyway.
        await vault.Backend.RemoveLeftoversAsync(time.GetUtcNow(), going);
        await RemovePacksAsync(prune, PruneStage.RemoveUnreferenced, prune.Plan.Unreferenced, held, going);
        await RepackAsync(prune, going);
        await ReplaceIndexAsync(prune, held, going);
        await RemovePacksAsync(prune, PruneStage.RemovePacks, [.. prune.Plan.Remove, .. prune.Plan.Repack], held, going);
    }, cancellationToken);

    internal static async Task<Dictionary<BlobId, long>> ListPacksAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        Dictionary<BlobId, long> packs = [];
        await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Pack, cancellationToken))
        {
            if (BlobId.TryParse(entry.File.Name, out var pack)) packs[pack] = entry.Length;
        }

        return packs;
    }

    private async Task RepackAsync(PreparedPrune prune, CancellationToken cancellationToken)
    {
        var packs = prune.Plan.Repack;
        if (packs.Count == 0) return;

        var wanted = new ConcurrentDictionary<BlobHandle, bool>(prune.Plan.Keep.Select(blob => KeyValuePair.Create(blob, true)));
        var blobs = IndexEntries.Once(vault.Index).Where(blob => packs.Contains(blob.Pack)).ToLookup(blob => blob.Pack);
        var done = 0;
        await using var writer = vault.Rewrite(new() { Time = time });
        await Parallel.ForEachAsync(packs, new ParallelOptions { MaxDegreeOfParallelism = PacksReadAtOnce, CancellationToken = cancellationToken }, async (pack, token) =>
        {
            // Whoever comes first takes a blob that several packs have.
            var take = blobs[pack].Where(blob => wanted.TryRemove(new(blob.Kind, blob.Id), out _)).ToList();
            await vault.ReadPackAsync(pack, take, async (blob, content) => await writer.SaveAsync(blob.Kind, content, token), token);
            progress?.Report(new(PruneStage.Repack, Interlocked.Increment(ref done), packs.Count));
        });
        await writer.FlushAsync(cancellationToken);
        if (prune.Plan.Keep.FirstOrDefault(blob => !writer.Index.TryFind(blob.Kind, blob.Id, out _)) is { Id.IsNone: false } lost)
        {
            throw new InvalidOperationException($"The blob {lost.Id} was not repacked. Nothing was removed.");
        }

        prune.Glance.AddIndexes(writer.IndexFiles);
    }

    /// <summary>Writes anew what the index files that list an obsolete or repeated pack say of the packs that stay, then removes those files.</summary>
    private async Task ReplaceIndexAsync(PreparedPrune prune, VaultLock held, CancellationToken cancellationToken)
    {
        var obsolete = prune.Plan.Obsolete.ToHashSet();
        var repeated = IndexEntries.RepeatedPacks(vault.Index);
        var names = vault.Index.Files.Where(file => file.Packs.Any(pack => obsolete.Contains(pack) || repeated.Contains(pack))).Select(file => file.Name).ToList();
        if (names.Count == 0) return;
        var packs = await IndexEntries.PacksOfAsync(vault, names, pack => !obsolete.Contains(pack), cancellationToken);
        prune.Glance.AddIndexes(await vault.SaveIndexAsync(packs, names, cancellationToken));
        await held.EnsureHeldAsync(cancellationToken);
        await RemoveAsync(PruneStage.Index, [.. names.Select(name => new VaultFile(VaultFileKind.Index, name))], cancellationToken);
    }

    private async Task RemovePacksAsync(PreparedPrune prune, PruneStage stage, IReadOnlyCollection<BlobId> packs, VaultLock held, CancellationToken cancellationToken)
    {
        if (packs.Count == 0) return;
        await held.EnsureHeldAsync(cancellationToken);
        await prune.Glance.RefuseChangesAsync(vault, cancellationToken);
        await RemoveAsync(stage, [.. packs.Where(prune.Packs.ContainsKey).Select(pack => new VaultFile(VaultFileKind.Pack, pack.ToString()))], cancellationToken);
    }

    private Task RemoveAsync(PruneStage stage, IReadOnlyList<VaultFile> files, CancellationToken cancellationToken)
    {
        var done = 0;
        return Parallel.ForEachAsync(files, new ParallelOptions { MaxDegreeOfParallelism = FilesAtOnce, CancellationToken = cancellationToken }, async (file, token) =>
        {
            await vault.Backend.RemoveAsync(file, token);
            progress?.Report(new(stage, Interlocked.Increment(ref done), files.Count));
        });
    }
}
