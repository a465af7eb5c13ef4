using Holdfast.Contracts.Helpers.Vaults;

namespace Holdfast.Management.Repository.Rows;

/// <summary>A vault's catalog at the start of a listing, and what the listing has confirmed of it. Pure.</summary>
internal sealed class KnownSnapshots
{
    private const int MinRangeRows = 128;
    private const int MaxRanges = 512;

    private readonly Dictionary<string, Row> _rows;
    private readonly HashSet<string> _unconfirmed;
    private readonly List<List<Row>> _ranges = [];

    public KnownSnapshots(IReadOnlyCollection<Row> rows)
    {
        _rows = rows.ToDictionary(row => row.Id);
        _unconfirmed = [.. _rows.Keys];
        var size = Math.Max(MinRangeRows, rows.Count / MaxRanges);
        foreach (var row in rows.Where(row => row.IsComplete).OrderBy(row => row.Taken))
        {
            if (_ranges is not [.., var last] || (last.Count >= size && last[^1].Taken < row.Taken))
                _ranges.Add([]);
            _ranges[^1].Add(row);
        }

        Ranges = _ranges.ConvertAll(range => new CatalogRange(
            range[^1].Taken,
            range.Aggregate(0L, (digest, row) => digest ^ CatalogRange.DigestOf(row.Id, row.Taken))
        ));
    }

    public IReadOnlyList<CatalogRange> Ranges { get; }

    /// <summary>Gets the IDs that no page has confirmed. After the last page, they are gone from the vault.</summary>
    public IReadOnlyCollection<string> Unconfirmed => _unconfirmed;

    /// <summary>Confirms what a page reports, and returns the entries that may add something to the catalog.</summary>
    public List<CatalogueEntry> Confirm(CatalogDelta page)
    {
        _unconfirmed.ExceptWith(page.Unchanged.SelectMany(range => _ranges[range]).Select(row => row.Id));
        _unconfirmed.ExceptWith(page.Entries.Select(entry => entry.Id));
        return [.. page.Entries.Where(entry => _rows.GetValueOrDefault(entry.Id) != CompleteRowOf(entry))];
    }

    private static Row CompleteRowOf(CatalogueEntry entry) => new(entry.Id, Stamp.Of(entry.Taken), IsComplete: true);

    /// <param name="IsComplete">Whether it has every fact that this version lists.</param>
    public sealed record Row(string Id, long Taken, bool IsComplete);
}
