using System.Collections.Concurrent;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Blobs;

/// <summary>Verified data blobs in pooled memory. Hashing them together is faster without SHA extensions.</summary>
public sealed class BlobBatch : IDisposable
{
    // One lane is slower than the system's SHA-256, so this many must be busy.
    private const int BusyLanes = 3;

    private readonly ConcurrentDictionary<BlobId, ReadOnlyMemory<byte>> _contents = [];
    private readonly ConcurrentQueue<byte[]> _lent = [];

    private BlobBatch() { }

    public ReadOnlyMemory<byte> this[BlobId id] => _contents[id];

    /// <summary>Reads blobs with one request for those that are adjacent.</summary>
    /// <inheritdoc cref="IBlobSource.LoadAsync" path="/exception"/>
    public static Task<BlobBatch> LoadAsync(IBlobSource source, IEnumerable<BlobId> ids, CancellationToken token) =>
        LoadAsync(source, [.. ids.Distinct()], Sha256Lanes.IsFaster, token);

    public void Dispose()
    {
        _contents.Clear();
        while (_lent.TryDequeue(out var buffer))
            BlobMemory.ReturnTrimmed(buffer);
    }

    internal static async Task<BlobBatch> LoadAsync(
        IBlobSource source,
        BlobId[] ids,
        bool usesLanes,
        CancellationToken token
    )
    {
        var batch = new BlobBatch();
        if (usesLanes && ids.Length >= BusyLanes && source is VaultRepository vault)
        {
            await vault.LoadUnhashedBatchAsync(ids, batch.Add, token);
            batch.RemoveMismatches();
        }
        else
        {
            await source.LoadBatchAsync(ids, batch.Add, token);
        }

        foreach (var id in ids.Where(id => !batch._contents.ContainsKey(id)))
            batch._contents[id] = await source.LoadAsync(BlobKind.Data, id, token);
        return batch;
    }

    private void Add(BlobId id, ReadOnlyMemory<byte> content)
    {
        var buffer = BlobMemory.Rent(content.Length);
        _lent.Enqueue(buffer);
        content.CopyTo(buffer);
        _contents[id] = buffer.AsMemory(0, content.Length);
    }

    private void RemoveMismatches()
    {
        var blobs = _contents.OrderByDescending(blob => blob.Value.Length).ToList();
        var rest = blobs.Sum(blob => (long)blob.Value.Length);
        var alone = 0;
        for (; alone < blobs.Count && rest < (long)BusyLanes * blobs[alone].Value.Length; alone++)
            rest -= blobs[alone].Value.Length;

        var hashes = new byte[(blobs.Count - alone) * BlobId.Length];
        Sha256Lanes.Hash([.. blobs.Skip(alone).Select(blob => blob.Value)], hashes);
        foreach (var (index, (id, content)) in blobs.Index())
        {
            var found =
                index < alone
                    ? BlobId.Of(content.Span)
                    : new(hashes.AsSpan((index - alone) * BlobId.Length, BlobId.Length));
            if (found != id)
                _contents.TryRemove(id, out _);
        }
    }
}
