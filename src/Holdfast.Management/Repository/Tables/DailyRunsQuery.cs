using System.Data.Common;
using Dapper;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Repository.Tables;

/// <summary>Counts the results of jobs by day in the database, without loading their runs.</summary>
internal static class DailyRunsQuery
{
    private const int JobsPerQuery = 200;

    /// <param name="days">The start of each day, in ascending order.</param>
    public static async Task<Dictionary<(string Job, int Day), BackupDay>> RunAsync(
        DbConnection connection,
        IEnumerable<string> jobs,
        IReadOnlyList<DateTimeOffset> days,
        CancellationToken cancellationToken
    )
    {
        Dictionary<(string, int), BackupDay> counts = [];
        foreach (var chunk in jobs.Distinct().Chunk(JobsPerQuery))
        {
            var names = chunk.Index().ToDictionary(job => $"@job{job.Index}", job => (object)job.Item);
            var command = new CommandDefinition(
                Sql(names.Keys, days),
                new DynamicParameters(names),
                cancellationToken: cancellationToken
            );
            foreach (
                var (job, day, completed, incomplete, failed) in await connection.QueryAsync<(
                    string,
                    int,
                    long,
                    long,
                    long
                )>(command)
            )
                counts[(job, day)] = new(completed, incomplete, failed);
        }

        return counts;
    }

    // The outcome follows RunFigures.StatusOf. The concatenation keeps SQLite on the index by job, not that by state.
    private static string Sql(IEnumerable<string> parameters, IReadOnlyList<DateTimeOffset> days) =>
        $"""
            SELECT job, day_index, count(*) FILTER (WHERE outcome = 'completed'),
                count(*) FILTER (WHERE outcome = 'incomplete'), count(*) FILTER (WHERE outcome IN ('failed', 'missed'))
            FROM (
                SELECT job, {DayIndex(days, 0, days.Count)} AS day_index,
                    CASE WHEN {Has(RunFigures.Partial)} OR (state = 'completed' AND {Has(RunFigures.Incomplete)})
                        THEN 'incomplete' ELSE state END AS outcome
                FROM operations
                WHERE job IN ({string.Join(", ", parameters)}) AND due >= {Stamp.Of(days[0])}
                    AND state || '' IN ('completed', 'failed', 'missed')
            ) AS runs
            GROUP BY job, day_index
            """;

    // A binary search and not a division, because days differ in length when the clocks change.
    private static string DayIndex(IReadOnlyList<DateTimeOffset> days, int from, int to)
    {
        var middle = (from + to) / 2;
        return middle == from
            ? $"{from}"
            : $"CASE WHEN coalesce(started, due) < {Stamp.Of(days[middle])} THEN {DayIndex(days, from, middle)} "
                + $"ELSE {DayIndex(days, middle, to)} END";
    }

    private static string Has(string figure) =>
        $"""(figures LIKE '%"{figure}":%' AND figures NOT LIKE '%"{figure}":0%')""";
}
