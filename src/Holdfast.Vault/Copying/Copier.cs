using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Copying;

/// <summary>Copies snapshots from one vault to another: a second copy, or a seed. Both need a shared lock, and their indexes loaded.</summary>
/// <param name="source">The vault that is read.</param>
/// <param name="target">The vault that is written to.</param>
/// <param name="progress">Is told how far it is, by several threads; null for nobody.</param>
/// <remarks>Can stop anywhere: a snapshot is written when everything it needs is there, and what was copied before is not copied again.</remarks>
public sealed class Copier(VaultRepository source, VaultRepository target, IProgress<CopyProgress>? progress = null)
{
    private const int NearPacksAtOnce = 2;
    private const int FarPacksAtOnce = 5;

    // Small snapshots, such as logs, share their packs and their index file.
    private const int MaxBatchSnapshots = 100;
    private const long MaxBatchBytes = 64 << 20;

    private readonly HashSet<BlobId> _copiedTrees = [];

    /// <summary>Gets whether both cut files alike. If not, a copy works, but what is then backed up to the target shares nothing with it.</summary>
    public bool ShareCuts => source.Config.ChunkerPolynomial == target.Config.ChunkerPolynomial;

    /// <summary>Gets the callback for each snapshot that is skipped because its source data is damaged. If null, the copy throws instead.</summary>
    public Action<Snapshot, HoldfastException>? OnDamaged { get; init; }

    /// <summary>Copies, the oldest first; each outcome as soon as it is there.</summary>
    public async IAsyncEnumerable<CopyOutcome> CopyAsync(IEnumerable<Snapshot> snapshots, VaultLock targetLock, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var there = (await SnapshotFiles.ListAsync(target, (_, _) => { }, cancellationToken)).ToLookup(snapshot => snapshot.LastingId);
        var ordered = snapshots.OrderBy(snapshot => snapshot.Time).ToList();
        for (var next = 0; next < ordered.Count;)
        {
            List<(Snapshot Source, Snapshot? Before, long Blobs, long Bytes)> batch = [];
            while (next < ordered.Count && batch.Count < MaxBatchSnapshots
                && batch.Sum(one => one.Bytes) < MaxBatchBytes)
            {
                var (number, snapshot) = (next, ordered[next++]);
                var before = there[snapshot.LastingId].FirstOrDefault(copy => CopiedSnapshot.IsCopy(snapshot, copy));

                // A copy may have lost data that the source still has.
                var isIntact = before is not null && await target.CanReuseAllAsync(before.Tree, cancellationToken);
                var copied = isIntact ? null : await TryCopyBlobsAsync(snapshot, number, cancellationToken);
                if (before is not null || copied is not null)
                    batch.Add((snapshot, before, copied?.Blobs ?? 0, copied?.Bytes ?? 0));
            }

            await target.FlushAsync(cancellationToken);
            foreach (var (snapshot, before, blobs, bytes) in batch)
            {
                if (before is null) await targetLock.EnsureHeldAsync(cancellationToken);
                var copy = before ?? await CopiedSnapshot.SaveAsync(target, snapshot, cancellationToken);
                yield return new(snapshot, copy, WasThere: before is not null, blobs, bytes);
            }
        }
    }

    private async Task<(long Blobs, long Bytes)?> TryCopyBlobsAsync(Snapshot snapshot, int number, CancellationToken cancellationToken)
    {
        try
        {
            return await CopyBlobsAsync(snapshot.Tree, number, cancellationToken);
        }
        catch (HoldfastException error) when (OnDamaged is not null && error.Code is "vault.file-missing" or "vault.damaged" or "blob.missing" or "blob.damaged" or "tree.damaged")
        {
            // The set now lists trees whose data was not copied. A later snapshot that shares one would be saved without that data.
            _copiedTrees.Clear();
            await target.FlushAsync(cancellationToken); // Throws the error again if it was the target's.
            OnDamaged(snapshot, error);
            return null;
        }
    }

    private async Task<(long Blobs, long Bytes)> CopyBlobsAsync(BlobId root, int number, CancellationToken cancellationToken)
    {
        var used = await TreeWalker.FindUsedAsync(source, [root], _copiedTrees, cancellationToken);
        await target.ConfirmAsync(used, cancellationToken);
        var wanted = used.Where(blob => !target.CanReuse(blob.Kind, blob.Id));
        Dictionary<BlobId, List<PackedBlob>> packs = [];
        foreach (var blob in wanted)
        {
            if (!source.Index.TryFind(blob.Kind, blob.Id, out var packed)) throw Missing(blob);
            if (!packs.TryGetValue(packed.Pack, out var list)) packs[packed.Pack] = list = [];
            list.Add(packed);
        }

        long blobs = 0, bytes = 0, done = 0;
        var total = packs.Values.Sum(list => list.Sum(blob => (long)blob.Length));
        progress?.Report(new(number, 0, total));
        ParallelOptions parallel = new()
        {
            MaxDegreeOfParallelism = source.Backend.IsNear ? NearPacksAtOnce : FarPacksAtOnce,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(packs, parallel, async (pack, token) =>
            await target.CopyFromAsync(source, pack.Key, pack.Value, Count, token));
        return (blobs, bytes);

        void Count(PackedBlob blob, SavedBlob saved)
        {
            Interlocked.Add(ref bytes, saved.AddedBytes);
            if (saved.IsNew) Interlocked.Increment(ref blobs);
            progress?.Report(new(number, Interlocked.Add(ref done, blob.Length), total));
        }
    }

    private HoldfastException Missing(BlobHandle blob) =>
        new(ErrorKind.NotFound, "blob.missing", $"The vault {source.Backend.Location} has no {(blob.Kind == BlobKind.Tree ? "tree" : "data")} blob {blob.Id} in its index.", "Check the vault: holdfast vault check");
}
