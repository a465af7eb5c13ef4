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
    private const int PacksReadAtOnce = 2;

    private readonly HashSet<BlobId> _copiedTrees = [];

    /// <summary>Gets whether both cut files alike. If not, a copy works, but what is then backed up to the target shares nothing with it.</summary>
    public bool ShareCuts => source.Config.ChunkerPolynomial == target.Config.ChunkerPolynomial;

    /// <summary>Gets the callback for each snapshot that is skipped because its source data is damaged. If null, the copy throws instead.</summary>
    public Action<Snapshot, HoldfastException>? OnDamaged { get; init; }

    /// <summary>Copies, the oldest first; each outcome as soon as it is there.</summary>
    public async IAsyncEnumerable<CopyOutcome> CopyAsync(IEnumerable<Snapshot> snapshots, VaultLock targetLock, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var there = (await SnapshotFiles.ListAsync(target, (_, _) => { }, cancellationToken)).ToLookup(snapshot => snapshot.LastingId);
        foreach (var (number, snapshot) in snapshots.OrderBy(snapshot => snapshot.Time).Index())
        {
            if (there[snapshot.LastingId].FirstOrDefault(copy => CopiedSnapshot.IsCopy(snapshot, copy)) is { } before)
            {
                // The copy may have lost data that the source still has.
                var isIntact = await target.CanReuseAllAsync(before.Tree, cancellationToken);
                var healed = isIntact ? null : await TryCopyBlobsAsync(snapshot, number, cancellationToken);
                if (healed is not null) await target.FlushAsync(cancellationToken);
                yield return new(snapshot, before, WasThere: true, healed?.Blobs ?? 0, healed?.Bytes ?? 0);
                continue;
            }

            if (await TryCopyBlobsAsync(snapshot, number, cancellationToken) is not var (blobs, bytes)) continue;
            await target.FlushAsync(cancellationToken);
            await targetLock.EnsureHeldAsync(cancellationToken);
            var saved = await CopiedSnapshot.SaveAsync(target, snapshot, cancellationToken);
            yield return new(snapshot, saved, WasThere: false, blobs, bytes);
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
        await Parallel.ForEachAsync(packs, new ParallelOptions { MaxDegreeOfParallelism = PacksReadAtOnce, CancellationToken = cancellationToken }, async (pack, token) =>
            await source.ReadPackAsync(pack.Key, pack.Value, async (blob, content) =>
            {
                var saved = await target.SaveAsync(blob.Kind, content, token);
                Interlocked.Add(ref bytes, saved.AddedBytes);
                Interlocked.Increment(ref blobs);
                progress?.Report(new(number, Interlocked.Add(ref done, blob.Length), total));
            }, token));
        return (blobs, bytes);
    }

    private HoldfastException Missing(BlobHandle blob) =>
        new(ErrorKind.NotFound, "blob.missing", $"The vault {source.Backend.Location} has no {(blob.Kind == BlobKind.Tree ? "tree" : "data")} blob {blob.Id} in its index.", "Check the vault: holdfast vault check");
}
