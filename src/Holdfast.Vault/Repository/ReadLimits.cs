using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Repository;

/// <summary>Limits the memory that a writer who has the key, but is not trusted, can make a reader reserve.</summary>
/// <remarks>What exceeds a limit is reported as damaged, and is not decompressed.</remarks>
public sealed record ReadLimits(int MaxBlobBytes)
{
    private const int MaxExpansion = 64;
    private const int SmallFileBytes = 64 << 10;

    /// <summary>The largest content of an index, snapshot or lock file.</summary>
    internal static int MaxFileBytes(VaultFileKind kind, long storedBytes) =>
        (int)Math.Min(kind == VaultFileKind.Index ? 64 << 20 : 1 << 20, SmallFileBytes + MaxExpansion * storedBytes);

    /// <summary>Why a blob is not read; null if it is.</summary>
    internal string? RefusalOf(in PackedBlob blob) =>
        Math.Max(blob.Length, blob.UncompressedLength) is var bytes && bytes > MaxBlobBytes
            ? $"it claims {bytes} bytes, and max-blob-size is {MaxBlobBytes}"
            : null;
}
