using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Healing;

namespace Holdfast.Vault.Repository;

/// <content>Keeps new snapshots from depending on data that is known to be lost (ADR 148).</content>
public sealed partial class VaultRepository
{
    /// <summary>Gets the damage records that were loaded with the index.</summary>
    internal DamageRecords Records { get; private set; } = DamageRecords.None;

    /// <summary>Gets the index files that the last load skipped, because they are damaged.</summary>
    internal List<string> SkippedIndexFiles { get; } = [];

    /// <inheritdoc/>
    public bool CanReuse(BlobKind kind, BlobId id) => Index.TryFindIntact(kind, id, out _);

    /// <summary>Whether nothing below a tree is known to be lost. It reads only if damage is on record.</summary>
    public async Task<bool> CanReuseAllAsync(BlobId tree, CancellationToken token)
    {
        if (
            Records.Damage is { Errors: 0, MissingPacks: [], DamagedPacks: [], IndexFiles: [] }
            && SkippedIndexFiles.Count == 0
        )
            return true;
        var needed = new NeededBlobs(this, [new(BlobKind.Tree, tree)]);
        await needed.UpdateAsync(token);
        return needed.Blobs.Count == 0;
    }

    /// <summary>Until the index is loaded again, deduplicates only against packs that are confirmed to exist.</summary>
    /// <param name="warn">Receives a sentence for each lost pack. The next flush records it in the vault.</param>
    /// <param name="onlyAfterDamage">Whether to begin only when a read meets a lost pack.</param>
    public void ConfirmPacks(Action<string>? warn, TimeProvider time, bool onlyAfterDamage = false)
    {
        foreach (var name in _sink.Confirmation is null ? SkippedIndexFiles.Except(Records.Damage.IndexFiles) : [])
            warn?.Invoke(
                $"The vault's file index/{name} is damaged, so its data is stored again. Run 'holdfast vault check'."
            );
        (_sink.Confirmation ??= new(this, warn, time)).IsActive |= !onlyAfterDamage;
    }

    /// <summary>Marks the packs of these blobs that are gone as lost, if packs are being confirmed.</summary>
    internal async Task ConfirmAsync(IEnumerable<BlobHandle> blobs, CancellationToken token)
    {
        if (_sink.Confirmation is not { IsActive: true } confirmation)
            return;
        foreach (var blob in blobs)
            await confirmation.ConfirmAsync(blob.Kind, blob.Id, token);
    }

    /// <summary>Reads exactly these copies from the storage, and throws if one is damaged.</summary>
    internal Task VerifyBlobsAsync(BlobId pack, IReadOnlyList<PackedBlob> blobs, CancellationToken token)
    {
        Evict(new(VaultFileKind.Pack, pack.ToString()));
        return _packs.ReadAsync(pack, blobs, (_, _) => default, (_, damage) => throw damage, token);
    }

    /// <summary>Drops a file's cached copy, which would hide its damage.</summary>
    internal void Evict(VaultFile file) => (Backend as CachingBackend)?.Evict(file);

    /// <summary>Reads the records, and takes the index files that they name out of the listing.</summary>
    private async Task LoadDamageAsync(Dictionary<string, long> listed, CancellationToken token)
    {
        _sink.Confirmation = null;
        SkippedIndexFiles.Clear();
        Records = await DamageRecords.LoadAsync(this, listed, token);
        if (Records.Names.Count == 0)
            return;
        Index.SetLost(Records.Damage.LostPacks);
        foreach (var name in listed.Keys.Intersect(Records.Damage.IndexFiles).ToList())
        {
            listed.Remove(name);
            var file = new VaultFile(VaultFileKind.Index, name);
            Evict(file);
            try
            {
                Index.Add(name, await LoadIndexFileAsync(file, token)); // It may have been put back.
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                Index.Add(name, new());
                SkippedIndexFiles.Add(name);
            }
        }
    }
}
