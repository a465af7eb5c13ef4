using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.Blobs;

/// <summary>
/// Cuts content that never shifts, such as a log, into blobs of one size. That needs no rolling hash, and blobs of
/// equal length can be hashed together.
/// </summary>
public static class FixedBlocks
{
    public const int BlockBytes = 1 << 20;

    /// <summary>The most content that is hashed at once.</summary>
    public const int BatchBytes = Sha256Lanes.Count * BlockBytes;

    private static readonly Lazy<BlobId> Zeros = new(() => BlobId.Of(new byte[BlockBytes]));

    /// <summary>The IDs of a batch's blocks. The last block may be shorter.</summary>
    internal static BlobId[] Hash(ReadOnlyMemory<byte> memory, bool usesLanes)
    {
        var batch = memory.Span;
        var ids = new BlobId[(batch.Length + BlockBytes - 1) / BlockBytes];
        // A segment that was switched early is nearly all zeros.
        var used = batch.LastIndexOfAnyExcept((byte)0) + 1;
        if (usesLanes && batch.Length == BatchBytes && used > BatchBytes / 4)
        {
            var hashes = new byte[ids.Length * BlobId.Length];
            Sha256Lanes.Hash(memory, hashes);
            for (var index = 0; index < ids.Length; index++)
                ids[index] = new(hashes.AsSpan(index * BlobId.Length, BlobId.Length));
            return ids;
        }

        for (var index = 0; index < ids.Length; index++)
        {
            var block = batch[RangeOf(index, batch.Length)];
            ids[index] = block.Length == BlockBytes && index * BlockBytes >= used ? Zeros.Value : BlobId.Of(block);
        }

        return ids;
    }

    internal static Range RangeOf(int index, int length) =>
        new(index * BlockBytes, Math.Min((index + 1) * BlockBytes, length));
}
