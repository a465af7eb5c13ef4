using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Answers a <see cref="CatalogQuery"/>, and parses only the snapshots that it returns. Pure.</summary>
internal static class CatalogPager
{
    // About 250 KB when compressed.
    private const int PageSnapshots = 5000;

    public static CatalogPage PageOf(SnapshotList all, CatalogQuery query, int limit = PageSnapshots)
    {
        var (unchanged, differing) = Compare(all, query.Known);
        var rest = differing.SkipWhile(index => WasSent(all.HeaderAt(index), query.After)).Take(limit + 1).ToList();
        SnapshotLine[] lines = [.. rest.Take(limit).Select(index => LineOf(all[index]))];
        var next = rest.Count > limit ? new CatalogCursor(lines[^1].Time, lines[^1].Id) : null;
        return new(unchanged, CatalogPage.Compress(lines), next);
    }

    private static (List<int> UnchangedRanges, List<int> DifferingSnapshots) Compare(
        SnapshotList all,
        IReadOnlyList<CatalogRange> known
    )
    {
        var (unchanged, differing, index) = (new List<int>(), new List<int>(), 0);
        for (var range = 0; range < known.Count; range++)
        {
            var (first, digest) = (index, 0L);
            for (; index < all.Count && TimeAt(index) <= known[range].Until; index++)
                digest ^= CatalogRange.DigestOf(all.HeaderAt(index).Id.ToString(), TimeAt(index));
            if (digest == known[range].Digest)
                unchanged.Add(range);
            else
                differing.AddRange(Enumerable.Range(first, index - first));
        }

        differing.AddRange(Enumerable.Range(index, all.Count - index));
        return (unchanged, differing);

        long TimeAt(int at) => all.HeaderAt(at).Time.ToUnixTimeMilliseconds();
    }

    private static bool WasSent(SnapshotHeader snapshot, CatalogCursor? last) =>
        snapshot.Time == last?.Time
            ? string.CompareOrdinal(snapshot.Id.ToString(), last.Id) <= 0
            : snapshot.Time < last?.Time;

    // The catalog does not use these, and they compress badly.
    private static SnapshotLine LineOf(Snapshot snapshot) =>
        (snapshot with { Summary = null, Parent = null, Tree = default }).ToLine();
}
