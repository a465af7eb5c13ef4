using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Coverage;

/// <summary>Reuses the series of a large catalog until a vault is listed: only a listing adds or removes any.</summary>
/// <param name="largeFrom">The number of snapshots from which they are reused.</param>
internal sealed class SeriesCache(RepositoryDatabase repository, TimeProvider time, int largeFrom = 20_000)
{
    // The result of a test restore shows after this time at the latest.
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private volatile Reading? _last;

    public async Task<IReadOnlyList<SnapshotSeries>> ReadAsync(CancellationToken token)
    {
        // Before the series, so that a listing that ends in between outdates them.
        var listings = (await repository.Vaults.ListAsync(token)).Select(row => (row.Vault, row.Listed)).ToList();
        if (_last is { } last && last.Listings.SequenceEqual(listings) && time.GetElapsedTime(last.At) < Lifetime)
            return last.Series;

        var series = await repository.Snapshots.ListSeriesAsync(token);
        _last = series.Sum(one => one.Snapshots.Count) < largeFrom ? null : new(listings, series, time.GetTimestamp());
        return series;
    }

    private sealed record Reading(
        List<(string Vault, DateTimeOffset? Listed)> Listings,
        IReadOnlyList<SnapshotSeries> Series,
        long At
    );
}
