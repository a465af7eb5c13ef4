using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;

namespace Holdfast.Management.Compliance;

/// <summary>Finds the maximum age of a copy from all runs of the period. Not thread safe.</summary>
internal sealed class ExposureHistory(RepositoryDatabase repository)
{
    // A month can have 260,000 WAL runs, so a result is reused for longer the more runs it took. The caller adds the
    // time since from the newest page of runs, which spans more than the limit.
    private const double ReuseSecondsPerRun = 0.01;
    private const double MaxReuseSeconds = 600;

    private readonly Dictionary<string, (PastExposure Past, DateTimeOffset Expires)> _results = [];

    public static IEnumerable<TakenSnapshot> SnapshotsOf(Page<OperationRow> page) =>
        from row in page.Items
        where row is { Started: not null, Ended: not null }
        let taken = DatabaseJob.DataTimeOf(row.Started!.Value, row.Figures)
        where taken > DateTimeOffset.UnixEpoch
        select new TakenSnapshot(
            taken,
            row.Ended!.Value,
            ComplianceWatch.Bytes(row.Figures),
            row.Status == RunStatus.Incomplete
        );

    /// <param name="jobs">The jobs that write the copy: its backups, and its WAL.</param>
    /// <param name="recent">Their newest snapshots, which the history may still lack.</param>
    public async Task<PastExposure> ReadAsync(
        IReadOnlyList<string> jobs,
        IEnumerable<TakenSnapshot> recent,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var (key, from) = (string.Join(' ', jobs), now - ComplianceReport.Looked);
        if (_results.TryGetValue(key, out var known) && known.Past.Until <= now && now < known.Expires)
            return known.Past;

        var all = recent.Where(snapshot => !snapshot.IsIncomplete).ToList();
        try
        {
            foreach (var job in jobs)
            {
                // Back to the last run before the period, because an outage may have begun there.
                var query = new OperationsQuery(Job: job, State: "completed") { Limit = ListQuery.MostRows };
                List<TakenSnapshot> found;
                do
                {
                    var page = await repository.Operations.ListAsync(query, cancellationToken);
                    found = [.. SnapshotsOf(page).Where(snapshot => !snapshot.IsIncomplete && snapshot.Taken <= now)];
                    all.AddRange(found);
                    query = query with { After = page.Next };
                } while (query.After is not null && !found.Exists(snapshot => snapshot.Completed <= from));
            }
        }
        catch (HoldfastException down) when (down.Code == "repository.down")
        {
            return new(now, null);
        }

        var past = new PastExposure(now, Exposure.Worst(all, from, now));
        _results[key] = (past, now.AddSeconds(Math.Min(all.Count * ReuseSecondsPerRun, MaxReuseSeconds)));
        return past;
    }
}
