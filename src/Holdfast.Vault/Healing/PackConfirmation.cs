using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Keeps a backup from deduplicating against the lost packs that it finds itself. Thread safe.</summary>
internal sealed class PackConfirmation(VaultRepository vault, Action<string>? warn, TimeProvider time)
{
    // After this many requests for single packs, one listing is cheaper.
    private readonly int _maxRequests = vault.Index.HasTables ? 256 : 8;
    private readonly Dictionary<BlobId, Task<long?>> _lengths = [];
    private readonly Lock _lock = new();
    private Task<Dictionary<BlobId, long>>? _listing;
    private VaultDamage? _unrecorded;

    /// <summary>Gets or sets whether each pack is confirmed to exist before it is used.</summary>
    public bool IsActive { get; set; }

    /// <summary>Notes a pack that could not be read. Others may be lost too, so all are confirmed.</summary>
    public void NoteUnreadable(BlobId pack, HoldfastException error)
    {
        IsActive = true;
        if (vault.Index.MarkLost(pack))
            Note(pack.ToString(), isMissing: error.Kind == ErrorKind.NotFound);
    }

    /// <summary>Marks the packs of a blob as lost until one has it.</summary>
    public async ValueTask ConfirmAsync(BlobKind kind, BlobId id, CancellationToken token)
    {
        while (vault.Index.TryFindIntact(kind, id, out var blob))
        {
            var length = await LengthAsync(blob.Pack, token);
            if (length >= (long)blob.Offset + blob.Length)
                return;
            if (vault.Index.MarkLost(blob.Pack))
                Note(blob.Pack.ToString(), isMissing: length is null);
        }
    }

    /// <summary>Records the packs that were found lost since the last call.</summary>
    public Task RecordAsync(CancellationToken token)
    {
        VaultDamage? found;
        lock (_lock)
            (found, _unrecorded) = (_unrecorded, null);
        return found is null ? Task.CompletedTask : DamageRecords.AddAsync(vault, found, token);
    }

    private void Note(string pack, bool isMissing)
    {
        var summary = $"data/{pack} is {(isMissing ? "missing" : "damaged")}";
        var found = VaultDamage.OfError(summary, time.GetUtcNow());
        found = isMissing ? found with { MissingPacks = [pack] } : found with { DamagedPacks = [pack] };
        lock (_lock)
            _unrecorded = _unrecorded?.Union(found) ?? found;
        warn?.Invoke($"The vault's file {summary}, so this backup stores its data again. Run 'holdfast vault check'.");
    }

    private Task<long?> LengthAsync(BlobId pack, CancellationToken token)
    {
        lock (_lock)
        {
            if (_lengths.TryGetValue(pack, out var known))
                return known;
            if (_lengths.Count >= _maxRequests && !vault.Backend.IsNear)
                _listing ??= Pruner.ListPacksAsync(vault, token);
            return _lengths[pack] = RequestAsync(pack, token);
        }
    }

    // A pack that the listing lacks may have been written since.
    private async Task<long?> RequestAsync(BlobId pack, CancellationToken token) =>
        _listing is { } listing && (await listing).TryGetValue(pack, out var length)
            ? length
            : await vault.Backend.LengthAsync(new(VaultFileKind.Pack, pack.ToString()), token);
}
