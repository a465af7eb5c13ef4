using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.IndexCaching;

/// <summary>One blob's location, as an <see cref="IndexTable"/> stores it.</summary>
/// <param name="FileAndKind">Twice the number of its index file in the table, plus one for a tree.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct IndexEntry(
    BlobId Id,
    BlobId Pack,
    uint Offset,
    uint Length,
    uint UncompressedLength,
    int FileAndKind
)
{
    public const int Bytes = 80;

    public int File => FileAndKind >> 1;

    public BlobKind Kind => (FileAndKind & 1) == 1 ? BlobKind.Tree : BlobKind.Data;

    public static IndexEntry Of(in PackedBlob blob, int file)
    {
        var fileAndKind = (file << 1) | (blob.Kind == BlobKind.Tree ? 1 : 0);
        return new(blob.Id, blob.Pack, blob.Offset, blob.Length, blob.UncompressedLength, fileAndKind);
    }

    public IndexEntry InFile(int file) => this with { FileAndKind = (file << 1) | (FileAndKind & 1) };

    public PackedBlob ToBlob() => new(Kind, Id, Pack, Offset, Length, UncompressedLength);
}
