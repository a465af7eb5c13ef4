using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Images;

/// <summary>The most recently used data blobs of an image. Thread safe.</summary>
/// <remarks>
/// The buffers are pooled. With an array per blob, every one would survive a garbage collection and be copied by it.
/// </remarks>
/// <param name="capacity">How many blobs are kept; at least 1.</param>
internal sealed class BlobCache(IBlobSource source, int blobSize, int capacity)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<BlobId, LinkedListNode<CachedBlob>> _known = [];
    private readonly LinkedList<CachedBlob> _order = [];

    /// <summary>Returns a blob, which the caller must release. A failed load is repeated.</summary>
    /// <param name="missing">Receives the blob if the caller must pass it to <see cref="LoadAsync"/>.</param>
    public CachedBlob Acquire(BlobId id, List<CachedBlob> missing)
    {
        lock (_lock)
        {
            if (_known.TryGetValue(id, out var node) && !node.Value.Loaded.IsFaulted)
            {
                _order.Remove(node);
                _order.AddFirst(node);
                return node.Value.Retain();
            }

            if (node is not null || _order.Count >= capacity)
                Evict(node ?? _order.Last!);
            var blob = new CachedBlob(id, blobSize);
            _known[id] = _order.AddFirst(blob);
            missing.Add(blob.Retain());
            return blob.Retain();
        }
    }

    /// <summary>Loads blobs, starting on this thread. It never fails: each blob carries its own error.</summary>
    /// <remarks>It cannot be cancelled, because other readers may wait for the same blobs.</remarks>
    public async Task LoadAsync(List<CachedBlob> batch)
    {
        Exception? failure = null;
        try
        {
            await source.LoadBatchAsync(
                batch.ConvertAll(static blob => blob.Id),
                (id, content) => Fill(batch, id, content.Span),
                CancellationToken.None
            );
        }
        catch (Exception error)
        {
            failure = error;
        }

        foreach (var blob in batch)
        {
            if (blob.IsFilled)
                blob.Complete(null);
            else if (failure is not null)
                blob.Complete(failure);
            else
                _ = LoadAloneAsync(blob);
        }
    }

    // An ID occurs twice if it was evicted while the batch was collected.
    private static void Fill(List<CachedBlob> batch, BlobId id, ReadOnlySpan<byte> content)
    {
        foreach (var blob in batch)
        {
            if (blob.Id == id)
                blob.Fill(content);
        }
    }

    private async Task LoadAloneAsync(CachedBlob blob)
    {
        Exception? failure = null;
        try
        {
            blob.Fill(await source.LoadAsync(BlobKind.Data, blob.Id, CancellationToken.None));
        }
        catch (Exception error)
        {
            failure = error;
        }

        blob.Complete(failure);
    }

    private void Evict(LinkedListNode<CachedBlob> node)
    {
        _known.Remove(node.Value.Id);
        _order.Remove(node);
        node.Value.Release();
    }
}
