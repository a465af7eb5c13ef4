using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Restores;

/// <summary>What a batch needs of one pack, by blob. It exists only while that pack is read.</summary>
internal sealed class PackWork(IEnumerable<Place> places)
{
    private readonly Dictionary<BlobId, IGrouping<BlobId, Place>> _blobs = places.GroupBy(place => place.Blob.Id).ToDictionary(group => group.Key);

    /// <summary>Gets the blobs that are still needed.</summary>
    public IReadOnlyList<PackedBlob> Blobs => [.. _blobs.Values.Select(group => group.First().Blob)];

    /// <summary>The places of a blob; they are done.</summary>
    public IEnumerable<Place> Take(PackedBlob blob) => _blobs.Remove(blob.Id, out var group) ? group : [];

    /// <summary>What was not taken.</summary>
    public IReadOnlyList<(PackedBlob Blob, IReadOnlyList<Place> Places)> Rest() => [.. _blobs.Values.Select(group => (group.First().Blob, (IReadOnlyList<Place>)[.. group]))];
}
