using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Restores;

/// <summary>Where a blob's content goes.</summary>
/// <param name="Count">How many times in a row. Only a blob of zeros is repeated.</param>
internal readonly record struct Place(RestoredFile File, long Offset, PackedBlob Blob, int Count = 1)
{
    public long Length => (long)Count * Blob.ContentLength;
}
