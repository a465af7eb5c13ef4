using System.Collections.Concurrent;

namespace Holdfast.Vault.Blobs;

/// <summary>Verified data blobs in pooled memory.</summary>
public sealed class BlobBatch : IDisposable
{
    private readonly ConcurrentDictionary<BlobId, ReadOnlyMemory<byte>> _contents = [];
    private readonly ConcurrentQueue<byte[]> _lent = [];

    private BlobBatch() { }

    public ReadOnlyMemory<byte> this[BlobId id] => _contents[id];

    /// <summary>Reads blobs with one request for those that are adjacent.</summary>
    /// <inheritdoc cref="IBlobSource.LoadAsync" path="/exception"/>
    public static async Task<BlobBatch> LoadAsync(IBlobSource source, IEnumerable<BlobId> ids, CancellationToken token)
    {
        var batch = new BlobBatch();
        BlobId[] wanted = [.. ids.Distinct()];
        await source.LoadBatchAsync(wanted, batch.Add, token);
        foreach (var id in wanted.Where(id => !batch._contents.ContainsKey(id)))
            batch._contents[id] = await source.LoadAsync(BlobKind.Data, id, token);
        return batch;
    }

    public void Dispose()
    {
        _contents.Clear();
        while (_lent.TryDequeue(out var buffer))
            BlobMemory.ReturnTrimmed(buffer);
    }

    private void Add(BlobId id, ReadOnlyMemory<byte> content)
    {
        var buffer = BlobMemory.Rent(content.Length);
        _lent.Enqueue(buffer);
        content.CopyTo(buffer);
        _contents[id] = buffer.AsMemory(0, content.Length);
    }
}
