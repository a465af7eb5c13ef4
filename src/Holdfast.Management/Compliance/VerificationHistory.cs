using System.Collections.Immutable;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;

namespace Holdfast.Management.Compliance;

/// <summary>Finds an item's last successful test restores, however many other runs have followed them.</summary>
internal sealed class VerificationHistory(RepositoryDatabase repository)
{
    private const int RunsPerJob = 50;

    /// <param name="jobs">Its verification jobs.</param>
    public async Task<ImmutableArray<MeasuredRestore>> ReadAsync(IEnumerable<string> jobs, CancellationToken token)
    {
        List<OperationRow> rows = [];
        try
        {
            foreach (var job in jobs)
            {
                // A filtered page can be short or empty although more runs match.
                var query = new OperationsQuery(Job: job, State: "completed") { Limit = RunsPerJob };
                do
                {
                    var page = await repository.Operations.ListAsync(query, token);
                    rows.AddRange(page.Items.Where(row => row is { Started: not null, Ended: not null }));
                    query = query with { After = page.Next, Limit = query.Limit - page.Items.Length };
                } while (query is { After: not null, Limit: > 0 });
            }
        }
        catch (HoldfastException down) when (down.Code == "repository.down")
        {
            return [];
        }

        return [.. rows.Select(Measure)];
    }

    private static MeasuredRestore Measure(OperationRow row)
    {
        // The worker's own figure omits the wait for the vault's lock.
        var took = row.Figures.TryGetValue("milliseconds", out var worked)
            ? TimeSpan.FromMilliseconds(worked)
            : TimeSpan.FromSeconds(row.DurationSeconds ?? 0);
        return new(row.Ended!.Value, Proven: true, ComplianceWatch.Bytes(row.Figures) ?? 0, took);
    }
}
