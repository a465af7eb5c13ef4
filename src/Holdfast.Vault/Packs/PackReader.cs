using System.Buffers.Binary;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Packs;

/// <summary>Reads packs from a back end.</summary>
internal sealed class PackReader(IVaultBackend backend, MasterKey key, BlobCodec codec, ReadLimits? limits = null)
{
    // The header of a pack of content-defined chunks fits: one request instead of two.
    private const int EagerHeaderBytes = 4 * 1024;

    // What lies between two wanted blobs is read along if it costs less than another request.
    private const uint MaxGapBytes = 256 * 1024;
    private const uint MaxRangeBytes = 8 * 1024 * 1024;

    private const uint MaxNearRangeBytes = 1024 * 1024;

    private readonly uint _maxRangeBytes = backend.IsNear ? MaxNearRangeBytes : MaxRangeBytes;

    public async Task<byte[]> LoadAsync(PackedBlob blob, CancellationToken cancellationToken)
    {
        if (limits?.RefusalOf(blob) is { } refusal) throw VaultErrors.BlobDamaged(backend, blob, refusal);
        var box = BlobMemory.Rent((int)blob.Length);
        try
        {
            await backend.ReadAsync(FileOf(blob.Pack), blob.Offset, box.AsMemory(0, (int)blob.Length), cancellationToken);
            var content = GC.AllocateUninitializedArray<byte>(blob.ContentLength);
            return codec.Open(blob, box.AsSpan(0, (int)blob.Length), content) is { } wrong ? throw VaultErrors.BlobDamaged(backend, blob, wrong) : content;
        }
        finally
        {
            BlobMemory.Return(box);
        }
    }

    public async Task<IReadOnlyList<PackedBlob>> ReadHeaderAsync(BlobId pack, long length, CancellationToken cancellationToken)
    {
        var file = FileOf(pack);
        if (length < PackHeader.TrailerBytes + Sealer.Overhead) throw VaultErrors.Damaged(backend, file, $"{length} bytes are too few for a pack");
        var tail = new byte[(int)Math.Min(length, EagerHeaderBytes)];
        await backend.ReadAsync(file, length - tail.Length, tail, cancellationToken);
        var boxLength = BinaryPrimitives.ReadUInt32LittleEndian(tail.AsSpan(tail.Length - PackHeader.TrailerBytes));
        if (boxLength < Sealer.Overhead || boxLength > Math.Min(length - PackHeader.TrailerBytes, PackHeader.MaxBytes)) throw VaultErrors.Damaged(backend, file, $"its header length of {boxLength} bytes is invalid");
        var boxAt = length - PackHeader.TrailerBytes - boxLength;
        var box = tail.AsMemory(0, tail.Length - PackHeader.TrailerBytes);
        if (boxLength <= box.Length)
        {
            box = box[^(int)boxLength..];
        }
        else
        {
            box = new byte[(int)boxLength];
            await backend.ReadAsync(file, boxAt, box, cancellationToken);
        }

        var header = key.Open(box.Span) ?? throw VaultErrors.Damaged(backend, file, "its header failed authentication");
        var entries = PackHeader.Read(header, boxAt) ?? throw VaultErrors.Damaged(backend, file, "its header does not match its content");
        return new PackedBlobList(pack, entries);
    }

    /// <summary>Reads blobs of one pack with few requests, in the order of the pack.</summary>
    public Task ReadAsync(
        BlobId pack, IReadOnlyList<PackedBlob> blobs, Func<PackedBlob, ReadOnlyMemory<byte>, ValueTask> receive,
        Func<PackedBlob, HoldfastException, ValueTask<byte[]>> damaged, CancellationToken cancellationToken) =>
        ReadStoredAsync(pack, blobs, (blob, content, _) => receive(blob, content), damaged, cancellationToken);

    /// <summary>As <see cref="ReadAsync"/>, and also gives the compressed form of each blob that has one.</summary>
    public async Task ReadStoredAsync(
        BlobId pack, IReadOnlyList<PackedBlob> blobs, StoredBlobReceiver receive,
        Func<PackedBlob, HoldfastException, ValueTask<byte[]>> damaged, CancellationToken cancellationToken)
    {
        var sorted = blobs.ToArray();
        Array.Sort(sorted, static (a, b) => a.Offset.CompareTo(b.Offset));
        for (var first = 0; first < sorted.Length;)
        {
            if (limits?.RefusalOf(sorted[first]) is { } refusal)
            {
                var blob = sorted[first++];
                await receive(blob, await damaged(blob, VaultErrors.BlobDamaged(backend, blob, refusal)), default);
                continue;
            }

            var start = sorted[first].Offset;
            long end = (long)start + sorted[first].Length;
            var next = first + 1;
            while (next < sorted.Length && sorted[next].Offset <= end + MaxGapBytes && (long)sorted[next].Offset + sorted[next].Length - start <= _maxRangeBytes
                && limits?.RefusalOf(sorted[next]) is null)
            {
                end = Math.Max(end, (long)sorted[next].Offset + sorted[next].Length);
                next++;
            }

            await ReadRangeAsync(pack, sorted.AsMemory(first, next - first), start, (int)(end - start), receive, damaged, cancellationToken);
            first = next;
        }
    }

    private async Task ReadRangeAsync(
        BlobId pack, ReadOnlyMemory<PackedBlob> blobs, uint start, int length, StoredBlobReceiver receive,
        Func<PackedBlob, HoldfastException, ValueTask<byte[]>> damaged, CancellationToken cancellationToken)
    {
        var range = BlobMemory.Rent(length);
        try
        {
            await backend.ReadAsync(FileOf(pack), start, range.AsMemory(0, length), cancellationToken);
            for (var i = 0; i < blobs.Length; i++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var blob = blobs.Span[i];
                var box = range.AsMemory((int)(blob.Offset - start), (int)blob.Length);
                var content = BlobCodec.RoomFor(blob, box, out var lent);
                try
                {
                    var wrong = codec.Open(blob, box.Span, content.Span);
                    var copy = wrong is null
                        ? null
                        : await damaged(blob, VaultErrors.BlobDamaged(backend, blob, wrong));
                    await receive(blob, copy ?? content, copy is null ? BlobCodec.CompressedIn(blob, box) : default);
                }
                finally
                {
                    if (lent is not null) BlobMemory.Return(lent);
                }
            }
        }
        finally
        {
            BlobMemory.Return(range);
        }
    }

    private static VaultFile FileOf(BlobId pack) => new(VaultFileKind.Pack, pack.ToString());
}
