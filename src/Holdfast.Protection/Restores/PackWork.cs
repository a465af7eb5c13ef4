using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Restores;

/// <summary>What a batch needs of one pack, by blob. It exists only while that pack is read.</summary>
internal sealed class PackWork
{
    // The places of a blob form a chain. Objects for each blob would outlive the young generations.
    private readonly List<Place> _places;
    private readonly Dictionary<BlobId, int> _first;
    private readonly int[] _next;

    public PackWork(List<Place> places)
    {
        (_places, _first, _next) = (places, new(places.Count), new int[places.Count]);
        for (var at = places.Count - 1; at >= 0; at--)
        {
            _next[at] = _first.GetValueOrDefault(places[at].Blob.Id, -1);
            _first[places[at].Blob.Id] = at;
        }
    }

    /// <summary>Gets the blobs that are still needed.</summary>
    public IReadOnlyList<PackedBlob> Blobs => Array.ConvertAll(Remaining(), at => _places[at].Blob);

    /// <summary>The places of a blob; they are done.</summary>
    public IEnumerable<Place> Take(PackedBlob blob) => _first.Remove(blob.Id, out var at) ? Chain(at) : [];

    /// <summary>What was not taken.</summary>
    public IReadOnlyList<(PackedBlob Blob, IReadOnlyList<Place> Places)> Rest() => [.. Remaining().Select(at => (_places[at].Blob, (IReadOnlyList<Place>)[.. Chain(at)]))];

    private int[] Remaining() => [.. _first.Values.Order()];

    private IEnumerable<Place> Chain(int first)
    {
        for (var at = first; at >= 0; at = _next[at]) yield return _places[at];
    }
}
