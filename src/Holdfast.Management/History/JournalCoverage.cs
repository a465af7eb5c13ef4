using System.Data.Common;
using Dapper;
using Holdfast.Contracts.History;
using Holdfast.Management.Collecting;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.History;

/// <summary>Which journal entries a database has: all up to its position in each journal, except its gaps.</summary>
internal sealed class JournalCoverage(
    Dictionary<(string Node, string Journal), long> positions,
    List<(long Key, MissingEntries Gap)> gaps
)
{
    /// <summary>The kind of the event that replaces the part of a gap that a merge has filled.</summary>
    public const string GapFilled = "history.gap-filled";

    /// <summary>The condition for the events that <see cref="MergeAsync"/> merges.</summary>
    public const string IsRange = $"kind = '{JournalReading.Gap}' AND resource IS NOT NULL";

    private List<(long Key, MissingEntries Gap)> Gaps => gaps;

    /// <summary>Leaves as gaps only what both databases lack. Call it after the rows, and before the positions.</summary>
    public static async Task MergeAsync(
        RepositoryDatabase source,
        RepositoryDatabase target,
        CancellationToken cancellationToken
    )
    {
        var theirs = await source.ReadAsync(connection => ReadAsync(connection, null), cancellationToken);
        await target.WriteAsync(
            async transaction =>
            {
                var ours = await ReadAsync(transaction.Connection!, transaction);
                var left = ours
                    .Gaps.SelectMany(row => theirs.PartsMissing(row.Gap))
                    .Concat(theirs.Gaps.SelectMany(row => ours.PartsMissing(row.Gap)))
                    .DistinctBy(gap => gap with { At = default })
                    .ToList();
                foreach (var (key, gap) in ours.Gaps)
                {
                    if (left.Remove(gap))
                        continue;
                    await transaction.Connection!.ExecuteAsync(
                        "DELETE FROM events WHERE key = @key",
                        new { key },
                        transaction
                    );
                    var filled = gap.Count - theirs.PartsMissing(gap).Sum(part => part.Count);
                    await EventsTable.AddAsync(transaction, Filled(gap, filled, target.Time.GetUtcNow()));
                }

                foreach (var gap in left)
                    await EventsTable.AddAsync(transaction, gap.ToEvent());
                return true;
            },
            cancellationToken
        );
    }

    private static EventRow Filled(MissingEntries gap, long count, DateTimeOffset now)
    {
        var message = $"An import recovered {count} of {gap.Count} lost entries of node {gap.Node}.";
        return new(0, now, gap.Node, GapFilled, null, null, null, message, null);
    }

    private static async Task<JournalCoverage> ReadAsync(DbConnection connection, DbTransaction? transaction)
    {
        // Positions first: the collector may add to both meanwhile, and a position must not be newer than the gaps.
        var collected = await connection.QueryAsync<(string Node, string Journal, long Number)>(
            "SELECT node, journal, number FROM positions",
            transaction: transaction
        );
        var events = await connection.QueryAsync<(long Key, string Node, string? Range, long At)>(
            $"SELECT key, node, resource, at FROM events WHERE kind = '{JournalReading.Gap}' ORDER BY key",
            transaction: transaction
        );
        var parsed = events
            .Select(row => (row.Key, row.Node, Gap: MissingEntries.Parse(row.Node, row.Range, Stamp.From(row.At))))
            .ToList();

        // With a gap of unknown extent, a node's position proves nothing.
        var unknown = parsed.Where(row => row.Gap is null).Select(row => row.Node).ToHashSet();
        return new(
            collected
                .Where(row => !unknown.Contains(row.Node))
                .ToDictionary(row => (row.Node, row.Journal), row => row.Number),
            [.. parsed.Where(row => row.Gap is not null).Select(row => (row.Key, row.Gap!))]
        );
    }

    /// <summary>The parts of another database's gap that this one lacks too.</summary>
    private IEnumerable<MissingEntries> PartsMissing(MissingEntries other)
    {
        var position = positions.GetValueOrDefault((other.Node, other.Journal));
        return gaps.Select(row => row.Gap)
            .Where(gap => (gap.Node, gap.Journal) == (other.Node, other.Journal))
            .Select(gap => (gap.First, Last: Math.Min(gap.Last, position)))
            .Append((First: position + 1, Last: long.MaxValue))
            .Select(lack =>
                other with
                {
                    First = Math.Max(other.First, lack.First),
                    Last = Math.Min(other.Last, lack.Last),
                }
            )
            .Where(part => part.Count > 0);
    }
}
