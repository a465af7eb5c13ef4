using Holdfast.Vault.Blobs;
using Holdfast.Vault.Compression;
using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.Repository;

/// <summary>Files that are no packs: since version 2 a byte that says how they are compressed, then zstd. Pure.</summary>
internal sealed class UnpackedCodec(MasterKey key, Zstd zstd, int version)
{
    /// <summary>No index, snapshot or lock is longer; an index file of 50 000 blobs has 10 MiB.</summary>
    public const int MaxBytes = 512 * 1024 * 1024;

    private const byte ZstdFormat = 2;

    public byte[] Seal(ReadOnlySpan<byte> plain)
    {
        if (version < 2) return key.Seal(plain);
        // What cannot be compressed takes a few bytes more.
        var buffer = BlobMemory.Rent(1 + plain.Length + (plain.Length >> 7) + 512);
        buffer[0] = ZstdFormat;
        var length = zstd.TryCompress(plain, buffer.AsSpan(1));
        var box = length == 0 ? throw new InvalidOperationException("libzstd needs more room than it says.") : key.Seal(buffer.AsSpan(0, 1 + length));
        BlobMemory.ReturnTrimmed(buffer);
        return box;
    }

    /// <summary>What is wrong with the file, or null and its content. The box is used up: the content lies in it, or in lent memory that is to be returned.</summary>
    public string? Open(Memory<byte> box, out ReadOnlyMemory<byte> plain, out byte[]? lent, int maxBytes = MaxBytes)
    {
        (plain, lent) = (default, null);
        if (box.Length < Sealer.Overhead) return NotSealed;
        var inner = box[Sealer.NonceBytes..^Sealer.TagBytes];
        if (!key.TryOpen(box.Span, inner.Span)) return NotSealed;
        // Files of version 1 stay as they were when a vault becomes version 2; they are JSON.
        if (version < 2 || inner.Span is [] or [(byte)'{' or (byte)'[', ..])
        {
            plain = inner;
            return null;
        }

        if (inner.Span[0] != ZstdFormat) return $"unknown compression format ({inner.Span[0]})";
        var length = zstd.TryDecompress(inner.Span[1..], maxBytes, out var content);
        if (length < 0) return "it cannot be decompressed";
        (plain, lent) = (content.AsMemory(0, length), content);
        return null;
    }

    private const string NotSealed = "ciphertext authentication failed";
}
