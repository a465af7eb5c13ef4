using Holdfast.Vault.Blobs;
using Holdfast.Vault.Compression;
using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.Packs;

/// <summary>Blobs as packs have them: compressed if that helps, and sealed. Thread safe.</summary>
internal sealed class BlobCodec(MasterKey key, Zstd zstd, bool compressData, bool compressTrees)
{
    /// <summary>Gets whether opened content is hashed. A reader that turns it off must compare the content.</summary>
    public bool VerifiesIds { get; init; } = true;

    /// <summary>Compresses and seals. The box is lent: <see cref="SealedBlob.Return"/>.</summary>
    public SealedBlob Seal(BlobKind kind, ReadOnlySpan<byte> content, bool isLog = false)
    {
        var buffer = BlobMemory.Rent(content.Length + Sealer.Overhead);
        // Compressed into the place where the box will have it, and encrypted there.
        var inner = buffer.AsSpan(Sealer.NonceBytes, content.Length);
        var compress = kind == BlobKind.Tree ? compressTrees : compressData;
        // A box that would be no shorter is not worth opening later.
        var compressed = compress && content.Length > 1 ? zstd.TryCompress(content, inner[..^1], isLog) : 0;
        var length = compressed == 0 ? content.Length : compressed;
        key.Seal(compressed == 0 ? content : inner[..compressed], buffer.AsSpan(0, length + Sealer.Overhead));
        return new(buffer, length + Sealer.Overhead, compressed == 0 ? 0 : content.Length);
    }

    /// <summary>Seals content that is compressed already.</summary>
    public SealedBlob SealCompressed(ReadOnlySpan<byte> compressed, int contentLength)
    {
        var length = compressed.Length + Sealer.Overhead;
        var buffer = BlobMemory.Rent(length);
        key.Seal(compressed, buffer.AsSpan(0, length));
        return new(buffer, length, contentLength);
    }

    /// <summary>The compressed content in a box that was opened; empty if the blob is not compressed.</summary>
    public static ReadOnlyMemory<byte> CompressedIn(in PackedBlob blob, Memory<byte> box) =>
        blob.IsCompressed ? box[Sealer.NonceBytes..^Sealer.TagBytes] : default;

    /// <summary>Memory for the content of a box: lent for one that is compressed, and to be returned; else the box's own.</summary>
    public static Memory<byte> RoomFor(in PackedBlob blob, Memory<byte> box, out byte[]? lent)
    {
        lent = blob.IsCompressed ? BlobMemory.Rent(blob.ContentLength) : null;
        return lent is null ? box[Sealer.NonceBytes..^Sealer.TagBytes] : lent.AsMemory(0, blob.ContentLength);
    }

    /// <summary>Opens a box into memory of <see cref="PackedBlob.ContentLength"/> bytes; what is wrong with it, or null. The box is not to be opened again: what is compressed is decrypted in its place.</summary>
    public string? Open(in PackedBlob blob, Span<byte> box, Span<byte> content)
    {
        if (!blob.IsCompressed)
        {
            if (!key.TryOpen(box, content)) return NotSealed;
        }
        else
        {
            if (box.Length < Sealer.Overhead) return NotSealed;
            var plain = box[Sealer.NonceBytes..^Sealer.TagBytes];
            if (!key.TryOpen(box, plain)) return NotSealed;
            if (!zstd.TryDecompress(plain, content)) return "it does not decompress to the length in the index";
        }

        return !VerifiesIds || BlobId.Of(content) == blob.Id ? null : "its checksum does not match its ID";
    }

    private const string NotSealed = "ciphertext authentication failed";
}
