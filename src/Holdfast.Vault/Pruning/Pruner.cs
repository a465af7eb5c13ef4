using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Packs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Pruning;

/// <summary>Removes what no snapshot needs, beside backups and restores. It can stop anywhere (README.md).</summary>
public sealed class Pruner(VaultRepository vault, TimeProvider time, IProgress<PruneProgress>? progress = null)
{
    private const int PacksReadAtOnce = 2;
    internal const int LeastPatienceMinutes = 2;

    private readonly ExclusiveTurns _turns = new(vault, time);
    private readonly long _started = time.GetTimestamp();

    public Action<string>? Warn { get; init; }

    // The more work would be repeated, the longer the commit waits for running jobs.
    private TimeSpan Patience =>
        TimeSpan.FromMinutes(LeastPatienceMinutes + (long)time.GetElapsedTime(_started).TotalMinutes);

    /// <summary>Locks the vault, plans and prunes. The caller holds no lock.</summary>
    /// <returns>What was done.</returns>
    public async Task<PruneStatistics> PruneAsync(PruneOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await using var held = await new LockRequest(vault, LockKind.Prune, time).TakeAsync(cancellationToken);
            return await PruneAsync(options, held, cancellationToken);
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            throw PruneErrors.Full(error);
        }
    }

    /// <summary>Plans under a shared lock, unless locking is off or the vault is full, and changes nothing.</summary>
    /// <param name="gone">Snapshots that count as removed, for the preview of a forget.</param>
    public async Task<PruneStatistics> PreviewAsync(
        PruneOptions options,
        IEnumerable<Snapshot> gone,
        CancellationToken token
    )
    {
        PruneStatistics planned;
        await using (vault.Locking.IsDisabled ? null : await ShareUnlessFullAsync(token))
            planned = (await PlanAsync(options, gone, token)).Plan.Statistics;

        // Removing the lock has shown whether the storage keeps versions.
        return WithVersioning(planned);
    }

    internal static Task<Dictionary<BlobId, long>> ListPacksAsync(VaultRepository vault, CancellationToken token) =>
        ListPacksAsync(vault, cold: null, token);

    /// <param name="cold">Receives those in an archive storage class.</param>
    internal static async Task<Dictionary<BlobId, long>> ListPacksAsync(
        VaultRepository vault,
        List<BlobId>? cold,
        CancellationToken token
    )
    {
        Dictionary<BlobId, long> packs = [];
        await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Pack, token))
        {
            if (!BlobId.TryParse(entry.File.Name, out var pack))
                continue;
            packs[pack] = entry.Length;
            if (entry.IsCold)
                cold?.Add(pack);
        }

        return packs;
    }

    /// <param name="held">The lock of a prune, or an exclusive one.</param>
    internal Task<PruneStatistics> PruneAsync(PruneOptions options, VaultLock held, CancellationToken stop) =>
        held.WhileHeldAsync(
            async token =>
                WithVersioning(
                    await TryPruneAsync(options, held, token) ?? await PruneFullVaultAsync(options, held, token)
                ),
            stop
        );

    private async Task<VaultLock?> ShareUnlessFullAsync(CancellationToken token)
    {
        try
        {
            return await VaultLock.ShareAsync(vault, time, token);
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            return null;
        }
    }

    private PruneStatistics WithVersioning(PruneStatistics statistics)
    {
        statistics = statistics with { IsVersioned = vault.Backend.KeepsDeletedFiles };
        if (statistics.RetainedBytes > 0)
            Warn?.Invoke(
                "The bucket is versioned, so deleted files still take space and are billed. "
                    + "Make sure that a lifecycle rule expires noncurrent versions."
            );
        return statistics;
    }

    /// <summary>Returns null if the vault has too little space.</summary>
    private async Task<PruneStatistics?> TryPruneAsync(PruneOptions options, VaultLock held, CancellationToken token)
    {
        var prune = await PlanAsync(options, [], token);
        var written = prune.Plan.Statistics.Repack - prune.Plan.Statistics.RepackRemove;
        try
        {
            return written.Bytes > await RoomAsync(token) ? null : await RunAsync(prune, held, token);
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            return null;
        }
    }

    /// <summary>Frees first what needs no writing, then what needs only index files, and repacks last.</summary>
    private async Task<PruneStatistics> PruneFullVaultAsync(
        PruneOptions options,
        VaultLock held,
        CancellationToken stop
    )
    {
        Warn?.Invoke("The vault is short of space, so unused packs are removed first, and less may be repacked.");
        vault.Backend.ReleaseReserve();
        var prune = await PlanAsync(options with { MaxRepackBytes = 0 }, [], stop);
        var unindexed = new PruneRecheck(vault, prune, []);
        unindexed.Deletable.IntersectWith(prune.Plan.Unreferenced);
        await new PruneCommit(vault, unindexed, held, _turns, time, progress).RunAsync(prune.Plan, [], Patience, stop);
        var first = unindexed.GetStatistics();
        var second = await RunAsync(await PlanAsync(options with { MaxRepackBytes = 0 }, [], stop), held, stop);
        options = options with { MaxRepackBytes = Math.Min(options.MaxRepackBytes, await RoomAsync(stop)) };
        return (await RunAsync(await PlanAsync(options, [], stop), held, stop)).Including(first).Including(second);
    }

    // The other half is for the backups that run meanwhile.
    private async Task<long> RoomAsync(CancellationToken token) =>
        ((await vault.Backend.SpaceAsync(token))?.FreeBytes ?? long.MaxValue) / 2;

    // Backups write packs, then index files, then the snapshot. Listing in reverse order covers every snapshot.
    private async Task<PreparedPrune> PlanAsync(
        PruneOptions options,
        IEnumerable<Snapshot> gone,
        CancellationToken stop
    )
    {
        progress?.Report(new(PruneStage.Plan, 0, 0));
        var (snapshots, used) = (new SnapshotScan(vault), new UsedBlobs());
        var names = await snapshots.ListNewAsync(stop);
        await vault.LoadIndexAsync(unreadable: null, stop);
        await vault.VerifyCachedIndexFilesAsync(stop);
        await snapshots.WalkAsync(names.Except(gone.Select(snapshot => snapshot.Id)), used.Add, stop);
        try
        {
            return await DecideAsync();
        }
        catch (IOException)
        {
            await vault.LoadWholeIndexAsync(stop); // A table of the cache is damaged.
            return await DecideAsync();
        }

        async Task<PreparedPrune> DecideAsync()
        {
            var packs = await ListPacksAsync(vault, stop);
            if (names.Count == 0 && packs.Count > 0)
                RcloneBackend.RequireReliableEmptyListing(vault.Backend);
            var index = new IndexScan(vault.Index);
            PruneInput input = new()
            {
                Used = used,
                Index = index.Entries(stop),
                Packs = packs,
                Lost = [.. vault.Records.Damage.LostPacks],
                Version = vault.Config.Version,
            };
            return new(PrunePlanner.Plan(input, options), packs, index, snapshots);
        }
    }

    private async Task<PruneStatistics> RunAsync(PreparedPrune prune, VaultLock held, CancellationToken token)
    {
        var damage = new PruneDamage(vault, prune, time);
        await damage.VerifySurvivorsAsync(token);
        var repacked = await RepackAsync(prune.Plan, token);
        var rewrite = new IndexRewrite(vault, prune, time);
        await rewrite.RunAsync(token);
        var recheck = new PruneRecheck(vault, prune, rewrite.Written) { Repacked = repacked };
        var commit = new PruneCommit(vault, recheck, held, _turns, time, progress)
        {
            Records = await damage.RetireRecordsAsync(token),
        };
        await commit.RunAsync(prune.Plan, [.. rewrite.Replaced, .. vault.SkippedIndexFiles], Patience, token);
        foreach (var file in damage.RemovedFiles())
            Warn?.Invoke($"Removed the damaged file {file}, which no snapshot depends on.");
        return recheck.GetStatistics() with
        {
            ExclusiveMilliseconds = (long)_turns.Total.TotalMilliseconds,
            LongestExclusiveMilliseconds = (long)_turns.Longest.TotalMilliseconds,
        };
    }

    /// <returns>The index files of the new packs.</returns>
    private async Task<HashSet<string>> RepackAsync(PrunePlan plan, CancellationToken token)
    {
        var done = 0;
        await using var writer = vault.Rewrite(new() { Time = time });
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = PacksReadAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(plan.Repack, parallel, CopyAsync);
        await writer.FlushAsync(token);
        foreach (var blob in plan.Keep.Values.SelectMany(blobs => blobs))
        {
            if (!writer.Index.TryFind(blob.Kind, blob.Id, out _))
                throw new InvalidOperationException($"The blob {blob.Id} was not repacked. Nothing was removed.");
        }

        return [.. writer.IndexFiles];

        async ValueTask CopyAsync(BlobId pack, CancellationToken stop)
        {
            await vault.ReadPackAsync(
                pack,
                new PackedBlobList(pack, plan.Keep[pack]),
                async (blob, content) => await writer.SaveAsync(blob.Kind, content, stop),
                stop
            );
            progress?.Report(new(PruneStage.Repack, Interlocked.Increment(ref done), plan.Repack.Count));
        }
    }
}
