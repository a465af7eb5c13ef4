using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Pruning;

/// <summary>What a prune is planned from.</summary>
internal sealed record PruneInput
{
    /// <summary>Gets every blob that a snapshot needs.</summary>
    public required UsedBlobs Used { get; init; }

    /// <summary>Gets all index entries, sorted by the prefixes of their IDs. It is read up to twice.</summary>
    public required IEnumerable<PackedBlob> Index { get; init; }

    /// <summary>Gets the packs that are there, with their lengths in bytes.</summary>
    public required IReadOnlyDictionary<BlobId, long> Packs { get; init; }

    /// <summary>Gets the packs that are known to be missing or damaged. They count as no copy.</summary>
    public HashSet<BlobId> Lost { get; init; } = [];

    /// <summary>Gets the version of the format, 1 or 2.</summary>
    public required int Version { get; init; }

    /// <summary>Gets the length that packs are written with. The default is 16 MiB.</summary>
    public long TargetPackSize { get; init; } = 16 << 20;
}
