using System.Data.Common;
using Dapper;
using Holdfast.Cluster.Fencing;
using Holdfast.Contracts.History;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Tables;
using Microsoft.Data.Sqlite;

namespace Holdfast.Management.History;

/// <summary>
/// Merges one history database into another, in small transactions beside the collector. Every step is idempotent, so
/// an interrupted merge is simply repeated. Rows get new keys; they refer to each other only by name.
/// </summary>
internal sealed class HistoryMerge(RepositoryDatabase source, RepositoryDatabase target)
{
    private const int RowsAtOnce = 200;
    private static readonly TimeSpan SqlitePause = TimeSpan.FromMilliseconds(20);
    private HoldfastException? _damage;

    /// <summary>Gets what tests interrupt it with, after each transaction.</summary>
    internal Action OnCommitted { get; init; } = static () => { };

    /// <exception cref="HoldfastException">Code <c>repository.down</c> or <c>repository.fenced</c>, of either database.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await CopyAsync<EventRecord>(
            "SELECT at, node, kind, role, resource, epoch, message, because FROM events "
                + $"WHERE NOT ({JournalCoverage.IsRange}) ORDER BY at, key",
            row => row.At,
            WriteEventsAsync,
            cancellationToken
        );
        await CopyAsync<AuditRecord>(
            "SELECT at, who, origin, node, what, outcome FROM audit ORDER BY at, key",
            row => row.At,
            WriteAuditAsync,
            cancellationToken
        );
        await RunStepsAsync(MergeSteps.Rows, cancellationToken);
        if (_damage is null)
        {
            await JournalCoverage.MergeAsync(source, target, cancellationToken);
            await RunStepsAsync(MergeSteps.Progress, cancellationToken);
        }

        if (_damage is not null)
            throw _damage;
    }

    private async Task RunStepsAsync(
        IEnumerable<(string Select, string Write)> steps,
        CancellationToken cancellationToken
    )
    {
        foreach (var (select, write) in steps)
        {
            await CopyAsync<dynamic>(
                select,
                null,
                async (transaction, rows) =>
                {
                    foreach (object row in rows)
                        await transaction.Connection!.ExecuteAsync(write, new DynamicParameters(row), transaction);
                },
                cancellationToken
            );
        }
    }

    /// <summary>Copies a table. A damaged page in a SQLite source does not keep the other tables out.</summary>
    private async Task CopyAsync<T>(
        string select,
        Func<T, long>? timeOf,
        Func<DbTransaction, List<T>, Task> write,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await CopyRowsAsync(select, timeOf, write, cancellationToken);
        }
        catch (HoldfastException error) when (error.InnerException is SqliteException && !source.State.IsUp)
        {
            _damage ??= error;
            await source.OpenAsync(cancellationToken);
        }
    }

    private static async Task WriteEventsAsync(DbTransaction transaction, List<EventRecord> records)
    {
        var duplicates = new Duplicates(long.MaxValue);
        await Duplicates.ExpectUntilAsync(transaction, Stamp.From(records[^1].At));
        foreach (var row in records.Select(record => record.ToRow()))
        {
            if (!await duplicates.ContainsAsync(transaction, row))
                await EventsTable.AddAsync(transaction, row);
        }
    }

    private static Task WriteAuditAsync(DbTransaction transaction, List<AuditRecord> records) =>
        AuditTable.MergeAsync(transaction, [.. records.Select(record => record.ToRow())]);

    /// <param name="timeOf">Rows with the same time stay in one transaction, where equal ones are counted.</param>
    private Task<bool> CopyRowsAsync<T>(
        string select,
        Func<T, long>? timeOf,
        Func<DbTransaction, List<T>, Task> write,
        CancellationToken cancellationToken
    )
    {
        return source.ReadAsync(
            async connection =>
            {
                List<T> rows = [];
                await foreach (
                    var row in connection.QueryUnbufferedAsync<T>(select).WithCancellation(cancellationToken)
                )
                {
                    if (rows.Count >= RowsAtOnce && (timeOf is null || timeOf(rows[^1]) != timeOf(row)))
                    {
                        await CommitAsync(rows);
                        rows = [];
                    }

                    rows.Add(row);
                }

                if (rows.Count > 0)
                    await CommitAsync(rows);
                return true;
            },
            cancellationToken
        );

        async Task CommitAsync(List<T> rows)
        {
            await target.WriteAsync(
                async transaction =>
                {
                    await write(transaction, rows);
                    return true;
                },
                cancellationToken
            );
            OnCommitted();

            // SQLite has no queue for writers, so the collector would starve without a pause.
            if (target.State.Kind == SqliteDialect.Name)
                await Task.Delay(SqlitePause, target.Time, cancellationToken);
        }
    }

    // Older releases stored fence passwords in clear text. Journals are masked when read, so both compare equal.
    private sealed record EventRecord(
        long At,
        string Node,
        string Kind,
        string? Role,
        string? Resource,
        string? Epoch,
        string Message,
        string? Because
    )
    {
        public EventRow ToRow() =>
            new(
                0,
                Stamp.From(At),
                Node,
                Kind,
                Role,
                Resource,
                Epoch,
                Kind == "node.set" ? FenceSecrets.MaskQuoted(Message) : Message,
                Because
            );
    }

    private sealed record AuditRecord(long At, string Who, string Origin, string Node, string What, string? Outcome)
    {
        public AuditRow ToRow() => new(0, Stamp.From(At), Who, Origin, Node, FenceSecrets.MaskQuoted(What), Outcome);
    }
}
