using Holdfast.Vault.Blobs;
using Holdfast.Vault.Packs;

namespace Holdfast.Vault.Indexes;

/// <summary>The fast path of <see cref="IndexJson.Read"/>, for index files as restic and Holdfast write them.</summary>
internal static class CompactIndexParser
{
    private const int BlobsAtOnce = 256;

    /// <summary>Returns null for any other text. <paramref name="take"/> has not been called then.</summary>
    public static IndexContents? TryParse(ReadOnlySpan<byte> json, Action<ReadOnlySpan<PackedBlob>>? take)
    {
        // The first pass only validates, or the general parser would deliver some blobs a second time.
        if (TryReadPacks(json, static _ => { }) is not { } packs)
            return null;

        var contents = new IndexContents();
        contents.Packs.AddRange(packs);
        TryReadPacks(json, take ?? (blobs => contents.Blobs.AddRange(blobs)));
        return contents;
    }

    private static List<BlobId>? TryReadPacks(ReadOnlySpan<byte> json, Action<ReadOnlySpan<PackedBlob>> take)
    {
        var reader = new CompactJsonReader(json);
        List<BlobId> packs = [];
        var blobs = new PackedBlob[BlobsAtOnce];
        var count = 0;
        reader.Skip("{\"packs\":["u8);
        do
        {
            reader.Skip("{\"id\":"u8);
            packs.Add(reader.ReadId());
            reader.Skip(",\"blobs\":["u8);
            do
            {
                blobs[count++] = ReadBlob(ref reader, packs[^1]);
                if (count == blobs.Length)
                {
                    take(blobs);
                    count = 0;
                }
            } while (reader.TrySkip(","u8));
            reader.Skip("]}"u8);
        } while (reader.TrySkip(","u8));
        reader.Skip("]}"u8);
        take(blobs.AsSpan(0, count));
        return reader.IsComplete ? packs : null;
    }

    private static PackedBlob ReadBlob(ref CompactJsonReader reader, BlobId pack)
    {
        reader.Skip("{\"id\":"u8);
        var id = reader.ReadId();
        var isData = reader.TrySkip(",\"type\":\"data\""u8);
        if (!isData)
            reader.Skip(",\"type\":\"tree\""u8);
        reader.Skip(",\"offset\":"u8);
        var offset = reader.ReadUInt32();
        reader.Skip(",\"length\":"u8);
        var length = reader.ReadUInt32();
        var uncompressed = reader.TrySkip(",\"uncompressed_length\":"u8) ? reader.ReadUInt32() : 0;
        reader.Skip("}"u8);
        reader.Require(PackHeader.IsPlausible(length, uncompressed, compressed: false));
        return new(isData ? BlobKind.Data : BlobKind.Tree, id, pack, offset, length, uncompressed);
    }
}
