using Holdfast.Vault.Blobs;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Healing;

/// <summary>Copies the readable ones of some blobs into new packs. The source may be the target itself.</summary>
internal sealed class BlobRescue(VaultRepository source, VaultRepository target)
{
    private const int PacksAtOnce = 2;

    private readonly HashSet<BlobHandle> _tried = [];
    private long _blobs;
    private long _bytes;

    public BlobTotal Total => new(_blobs, _bytes);

    /// <returns>Whether anything was stored.</returns>
    public async Task<bool> CopyAsync(IEnumerable<BlobHandle> wanted, CancellationToken token)
    {
        List<PackedBlob> found = [];
        foreach (var blob in wanted.Where(blob => !target.CanReuse(blob.Kind, blob.Id)))
        {
            if (source.Index.TryFind(blob.Kind, blob.Id, out var packed) && _tried.Add(blob))
                found.Add(packed);
        }

        var before = _blobs;
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(found.GroupBy(blob => blob.Pack), parallel, CopyPackAsync);
        await target.FlushAsync(token);
        return _blobs > before;
    }

    private async ValueTask CopyPackAsync(IGrouping<BlobId, PackedBlob> pack, CancellationToken token)
    {
        var left = pack.ToHashSet();
        try
        {
            await source.ReadPackAsync(pack.Key, [.. pack], SaveAsync, token);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            // If the error was the target's, the next save or the flush throws it again.
            if (error.Kind == ErrorKind.NotFound)
                left.RemoveWhere(blob => source.Index.FindAll(blob.Kind, blob.Id).Count == 1);
            foreach (var blob in left.ToList())
            {
                if (await TryLoadAsync(blob, token) is { } content)
                    await SaveAsync(blob, content);
            }
        }

        async ValueTask SaveAsync(PackedBlob blob, ReadOnlyMemory<byte> content)
        {
            var saved = await target.SaveAsync(blob.Kind, content, token);
            left.Remove(blob);
            Interlocked.Increment(ref _blobs);
            Interlocked.Add(ref _bytes, saved.AddedBytes);
        }
    }

    private async Task<byte[]?> TryLoadAsync(PackedBlob blob, CancellationToken token)
    {
        try
        {
            return await source.LoadAsync(blob.Kind, blob.Id, token);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null;
        }
    }
}
