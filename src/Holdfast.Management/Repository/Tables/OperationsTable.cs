using System.Collections.Immutable;
using System.Data.Common;
using System.Text.Json;
using Dapper;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Repository.Queries;

namespace Holdfast.Management.Repository.Tables;

/// <summary>Runs of jobs: a copy of every ledger, kept for longer.</summary>
public sealed class OperationsTable
{
    /// <summary>How many runs are counted at most.</summary>
    public const int MostCounted = 20_000;

    /// <summary>Which of two rows of one run is kept.</summary>
    internal const string OnConflict = """
        ON CONFLICT (job, run) DO UPDATE SET
            kind = excluded.kind, started = coalesce(excluded.started, operations.started), ended = excluded.ended, state = excluded.state, reason = excluded.reason, node = excluded.node,
            attempts = excluded.attempts, resumed = excluded.resumed, retried = excluded.retried, snapshot = excluded.snapshot, vault = coalesce(excluded.vault, operations.vault),
            figures = excluded.figures, policy = coalesce(excluded.policy, operations.policy), thing = coalesce(excluded.thing, operations.thing),
            provisional = excluded.provisional
        WHERE (operations.ended IS NULL AND (excluded.ended IS NOT NULL OR excluded.attempts >= operations.attempts))
            OR (operations.provisional > excluded.provisional AND excluded.ended IS NOT NULL)
        """;

    // Only the due time has an index, so a search by the end needs a bound.
    private static readonly TimeSpan LongestRun = TimeSpan.FromDays(30);
    private static readonly KeyedList List = new("operations", "due", "key, job, run, kind, due, started, ended, state, reason, node, attempts, resumed, retried, snapshot, vault, figures, policy, thing");
    private readonly RepositoryDatabase _database;

    internal OperationsTable(RepositoryDatabase database) => _database = database;

    /// <summary>Lists runs.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>, <c>request.limit-invalid</c>, <c>request.after-invalid</c>.</exception>
    public Task<Page<OperationRow>> ListAsync(OperationsQuery query, CancellationToken cancellationToken) =>
        KeyedList.ReadAsync<Stored, OperationRow>(_database, Select(query), row => new PageKey(row.Due, row.Key), row => row.Show(), cancellationToken);

    /// <summary>Finds a run by <see cref="OperationRow.Id"/>; null when there is none.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<OperationRow?> FindAsync(string id, CancellationToken cancellationToken) => _database.ReadAsync(async connection =>
    {
        var colon = id.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0) return null;
        return (await connection.QuerySingleOrDefaultAsync<Stored>(new CommandDefinition(
            $"SELECT {List.Columns} FROM operations WHERE job = @job AND run = @run", new { job = id[..colon], run = id[(colon + 1)..] }, cancellationToken: cancellationToken)))?.Show();
    }, cancellationToken);

    /// <summary>Counts the runs that were due from a time on, by state; of more than <see cref="MostCounted"/>, the latest.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<ImmutableSortedDictionary<string, long>> CountAsync(DateTimeOffset from, CancellationToken cancellationToken) => _database.ReadAsync(async connection =>
        (await connection.QueryAsync<(string State, long Count)>(new CommandDefinition(
            // The inner order makes SQLite take the few of that time, and not the index that has all by state.
            "SELECT state, count(*) FROM (SELECT state FROM operations WHERE due >= @from ORDER BY due DESC, key DESC LIMIT @most) AS counted GROUP BY state", new { from = Stamp.Of(from), most = (long)MostCounted }, cancellationToken: cancellationToken)))
        .ToImmutableSortedDictionary(row => row.State, row => row.Count, StringComparer.Ordinal), cancellationToken);

    /// <summary>Counts, for each job, the runs that ended at or after one time and before another.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<List<RunSummary>> SummarizeAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellationToken) => _database.ReadAsync(async connection =>
    {
        Dictionary<string, RunSummary> jobs = [];
        var rows = connection.QueryUnbufferedAsync<Stored>(
            "SELECT job, kind, ended, state, reason, figures FROM operations WHERE due >= @earliest AND ended >= @from AND ended < @to ORDER BY ended",
            new { earliest = Stamp.Of(from - LongestRun), from = Stamp.Of(from), to = Stamp.Of(to) });
        await foreach (var row in rows.WithCancellation(cancellationToken))
        {
            var figures = JsonSerializer.Deserialize(row.Figures, StoredJson.Default.DictionaryStringInt64)!;
            var status = RunFigures.StatusOf(Enum.Parse<JobState>(row.State, ignoreCase: true), attempts: 0, figures);
            var summary = jobs.GetValueOrDefault(row.Job) ?? new(row.Job, row.Kind);
            jobs[row.Job] = summary.Add(status, Stamp.From(row.Ended!.Value), row.Reason);
        }

        return jobs.Values.ToList();
    }, cancellationToken);

    /// <summary>Counts the results of some jobs on each day. A day without a run has no entry.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task<Dictionary<(string Job, int Day), BackupDay>> CountByDayAsync(
        IEnumerable<string> jobs, IReadOnlyList<DateTimeOffset> days, CancellationToken token) =>
        _database.ReadAsync(connection => DailyRunsQuery.RunAsync(connection, jobs, days, token), token);

    /// <summary>Lists a policy's earlier runs under its new name.</summary>
    /// <exception cref="HoldfastException"><c>repository.down</c>.</exception>
    public Task RenamePolicyAsync(string name, string newName, CancellationToken token) =>
        _database.WriteAsync(
            transaction => transaction.Connection!.ExecuteAsync(
                "UPDATE operations SET policy = @newName WHERE policy = @name", new { name, newName }, transaction),
            token);

    internal static KeyedSelect Select(OperationsQuery query) => List.Build(
        query, Filter.Indexed("job", query.Job), Filter.Indexed("thing", query.Thing), Filter.Indexed("policy", query.Policy), Filter.Indexed("state", query.State), Filter.Indexed("node", query.Node), Filter.Indexed("kind", query.Kind));

    /// <summary>Writes what is known of a run now. What is over stays as it is, and an earlier attempt says nothing about a later one: entries of several nodes come in any order.</summary>
    /// <param name="provisional">The row comes from a ledger, and the journal's entry replaces it.</param>
    /// <returns>Whether it changed what was known.</returns>
    internal static async Task<bool> PutAsync(DbTransaction transaction, OperationRow row, bool provisional = false) => await transaction.Connection!.ExecuteAsync(
        $"""
        INSERT INTO operations (job, run, kind, due, started, ended, state, reason, node, attempts, resumed, retried, snapshot, vault, figures, policy, thing, provisional)
        VALUES (@Job, @Run, @Kind, @due, @started, @ended, @State, @Reason, @Node, @attempts, @resumed, @retried, @Snapshot, @Vault, @figures, @Policy, @Thing, @provisional)
        {OnConflict}
        """,
        new
        {
            row.Job, row.Run, row.Kind, due = Stamp.Of(row.Due), started = Stamp.Of(row.Started), ended = Stamp.Of(row.Ended), row.State, row.Reason, row.Node,
            attempts = (long)row.Attempts, resumed = (long)row.Resumed, retried = (long)row.Retried, row.Snapshot, row.Vault, figures = JsonSerializer.Serialize(row.Figures, StoredJson.Default.ImmutableSortedDictionaryStringInt64), row.Policy, row.Thing,
            provisional = provisional ? 1L : 0L,
        },
        transaction) > 0;

    private sealed class Stored
    {
        public long Key { get; set; }

        public string Job { get; set; } = "";

        public string Run { get; set; } = "";

        public string Kind { get; set; } = "";

        public long Due { get; set; }

        public long? Started { get; set; }

        public long? Ended { get; set; }

        public string State { get; set; } = "";

        public string Reason { get; set; } = "";

        public string? Node { get; set; }

        public long Attempts { get; set; }

        public long Resumed { get; set; }

        public long Retried { get; set; }

        public string? Snapshot { get; set; }

        public string? Vault { get; set; }

        public string Figures { get; set; } = "";

        public string? Policy { get; set; }

        public string? Thing { get; set; }

        public OperationRow Show() => new()
        {
            Job = Job, Run = Run, Kind = Kind, Due = Stamp.From(Due), Started = Stamp.From(Started), Ended = Stamp.From(Ended), State = State, Reason = Reason, Node = Node, Attempts = (int)Attempts,
            Resumed = (int)Resumed, Retried = (int)Retried, Snapshot = Snapshot, Vault = Vault, Figures = JsonSerializer.Deserialize(Figures, StoredJson.Default.ImmutableSortedDictionaryStringInt64)!, Policy = Policy, Thing = Thing,
        };
    }
}
