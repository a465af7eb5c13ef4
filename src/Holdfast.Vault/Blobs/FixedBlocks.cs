namespace Holdfast.Vault.Blobs;

/// <summary>Cuts content that never shifts, such as a log, into blobs of one size.</summary>
/// <remarks>That needs no rolling hash.</remarks>
public static class FixedBlocks
{
    public const int BlockBytes = 1 << 20;

    /// <summary>The most content that is hashed at once.</summary>
    public const int BatchBytes = 8 * BlockBytes;

    private static readonly Lazy<BlobId> Zeros = new(() => BlobId.Of(new byte[BlockBytes]));

    /// <summary>The IDs of a batch's blocks. The last block may be shorter.</summary>
    internal static BlobId[] Hash(ReadOnlySpan<byte> batch)
    {
        var ids = new BlobId[(batch.Length + BlockBytes - 1) / BlockBytes];
        // A segment that was switched early is nearly all zeros.
        var used = batch.LastIndexOfAnyExcept((byte)0) + 1;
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
