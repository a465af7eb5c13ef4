using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Packs;

/// <summary>Takes a blob that was verified. Both memories are valid only until it returns.</summary>
/// <param name="compressed">What <paramref name="content"/> was decompressed from; empty if it was not.</param>
internal delegate ValueTask StoredBlobReceiver(
    PackedBlob blob,
    ReadOnlyMemory<byte> content,
    ReadOnlyMemory<byte> compressed
);
