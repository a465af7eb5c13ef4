using System.Buffers.Binary;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Model;

/// <summary>
/// The last contents that a file had before its current one, oldest first. They reveal a restore that did not
/// preserve modification times. The default value is empty.
/// </summary>
public readonly record struct EarlierContents
{
    // Each content is its length and the start of its hash, 4 bytes each.
    private const int ItemLength = 8;
    private const int MaxLength = 8 * ItemLength;

    // Recognizing a larger file would delay the plan.
    private const long MaxFileSize = 8 << 20;

    private readonly byte[]? _bytes;

    private EarlierContents(byte[] bytes) => _bytes = bytes.Length == 0 ? null : bytes;

    /// <summary>Gets the encoding for the index and the wire.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsEmpty => _bytes is null;

    /// <exception cref="HoldfastException">The bytes have an invalid length.</exception>
    public static EarlierContents FromBytes(ReadOnlySpan<byte> bytes) =>
        bytes.Length % ItemLength == 0 && bytes.Length <= MaxLength
            ? new(bytes.ToArray())
            : throw SyncErrors.InvalidData("a list of earlier contents has an invalid length");

    /// <summary>The list of an entry that replaces another one in an index.</summary>
    public static EarlierContents After(SyncEntry? old, SyncEntry next)
    {
        if (next.Kind != EntryKind.File)
            return default;
        if (old?.Kind != EntryKind.File)
            return next.Earlier;
        if (old.Hash == next.Hash)
            return old.Earlier;

        var earlier = ItemOf(old) is { } replaced ? old.Earlier.With(replaced) : old.Earlier;

        // A file that was only touched has its hash again.
        return !earlier.IsEmpty && earlier.ItemAt(earlier.Bytes.Length - ItemLength) == ItemOf(next)
            ? new(earlier.Bytes[..^ItemLength].ToArray())
            : earlier;
    }

    /// <summary>Whether it lists the file's content. False if the file has no hash yet.</summary>
    public bool Contains(SyncEntry file) => !IsEmpty && ItemOf(file) is { } item && Find(item, ulong.MaxValue) >= 0;

    public bool HasLength(long size) => size is > 0 and < MaxFileSize && Find((ulong)size, uint.MaxValue) >= 0;

    private static ulong? ItemOf(SyncEntry file)
    {
        if (file is not { Kind: EntryKind.File, Size: > 0 and < MaxFileSize, Hash: { } hash })
            return null;
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        hash.CopyTo(bytes);
        return ((ulong)BinaryPrimitives.ReadUInt32LittleEndian(bytes) << 32) | (uint)file.Size;
    }

    private EarlierContents With(ulong item)
    {
        var dropped =
            Find(item, ulong.MaxValue) is >= 0 and var known ? known
            : Bytes.Length == MaxLength ? 0
            : -1;
        Span<byte> added = stackalloc byte[ItemLength];
        BinaryPrimitives.WriteUInt64LittleEndian(added, item);
        byte[] bytes =
            dropped < 0 ? [.. Bytes, .. added] : [.. Bytes[..dropped], .. Bytes[(dropped + ItemLength)..], .. added];
        return new(bytes);
    }

    private int Find(ulong value, ulong mask)
    {
        for (var offset = 0; offset < Bytes.Length; offset += ItemLength)
        {
            if ((ItemAt(offset) & mask) == value)
                return offset;
        }

        return -1;
    }

    private ulong ItemAt(int offset) => BinaryPrimitives.ReadUInt64LittleEndian(Bytes[offset..]);
}
