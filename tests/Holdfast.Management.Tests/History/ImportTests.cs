using System.Data.Common;
using Dapper;
using Holdfast.Agent.History;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Collecting;
using Holdfast.Management.History;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Tests.Collecting;
using Holdfast.Management.Tests.Repository;
using Holdfast.Store.Tests.Postgres;

namespace Holdfast.Management.Tests.History;

[Collection(PostgresCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
[Slow]
public sealed class PostgresImportTests(PostgresServer server) : ImportTests
{
    protected override RepositoryOptions Options { get; } =
        new() { Address = server.Options().Address.Text, Schema = $"test_{Guid.NewGuid():n}" };
}

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SqliteImportTests : ImportTests
{
    protected override RepositoryOptions Options => new() { Address = $"sqlite:{Folder.Path}/target.db" };
}

/// <summary>Nodes a and b each owned the service and have a SQLite file. <c>Database</c> is the target.</summary>
public abstract class ImportTests : CollectorWorld, IHistoryFiles
{
    private const string Vault = "/vault";
    private Action _onRead = () => { };

    [Fact]
    public async Task Every_table_of_two_overlapping_files_is_merged_once_and_the_files_stay_unchanged()
    {
        var (a, b) = (await OpenFileAsync("a"), await OpenFileAsync("b"));
        Say(450);
        Nodes["a"].Add("twin", "equal in every field");
        Nodes["a"].Add("twin", "equal in every field");
        Own("a", "1.1");
        Audit("a", "first");
        Finish("a", "r1", "s1");
        await CollectIntoAsync(a, "a");
        await CollectIntoAsync(b, "a");
        await a.Alerts.PutAsync(Alert("x", "open"), null, default);
        await a.Alerts.PutAsync(Alert("y", "open"), null, default);
        await a.Machines.PutAsync([new("a", Start, "old", "[]")], default);
        await a.Idempotency.TakeAsync("key", "fingerprint", default);

        Time.Now += TimeSpan.FromHours(1);
        Own("b", "1.2");
        Audit("b", "second");
        Finish("b", "r2", "s2");
        await CollectIntoAsync(b, "b");
        await b.Alerts.PutAsync(Alert("x", "closed") with { Closed = Time.Now, Outcome = "deleted" }, null, default);
        await b.Machines.PutAsync([new("a", Time.Now, "new", "[]")], default);
        var before = (FileOf("a").Describe(), FileOf("b").Describe());

        await ImportAsync("b");
        await ImportAsync("a");
        await new HistoryMerge(a, Database).RunAsync(default);
        await CollectAsync();

        await AssertAllOnceAsync();
        Assert.Equal(2, (await EventsAsync()).Count(row => row.Kind == "twin"));
        Assert.Equal(["first", "second"], await ColumnAsync<string>("SELECT what FROM audit ORDER BY at"));
        Assert.Equal(["r1", "r2"], await ColumnAsync<string>("SELECT run FROM operations ORDER BY run"));
        var owners = (await Database.Placements.ListAsync(new PlacementsQuery(), default)).Items;
        Assert.Equal([("b", null), ("a", (DateTimeOffset?)Time.Now)], owners.Select(row => (row.Node, row.To)));
        Assert.Equal(["closed", "open"], await ColumnAsync<string>("SELECT state FROM alerts ORDER BY id"));
        Assert.Equal("deleted", (await Database.Alerts.FindAsync("x", default))?.Outcome);
        Assert.Equal(["open", "closed"], (await Database.Alerts.HistoryAsync("x", default)).Select(row => row.State));
        var snapshot = await Database.Snapshots.FindAsync(Vault, "s1", default);
        Assert.Equal(("nightly:r1", "nightly:r1"), (snapshot?.Operation, snapshot?.Proof?.BootRun));
        Assert.Equal([1, 2, 3], await Database.Screenshots.FindAsync("nightly:r1", default));
        Assert.Equal(
            (2, 20),
            (await Database.Vaults.ListAsync(default)).Select(row => (row.Snapshots, row.UsedBytes)).Single()
        );
        Assert.Equal(
            [2],
            await ColumnAsync<long>("SELECT count FROM samples WHERE chart = 'throughput' AND step = 86400")
        );
        Assert.Equal("new", (await Database.Machines.ListAsync(default)).Single().Volumes);
        Assert.NotNull(await Database.Idempotency.TakeAsync("key", "fingerprint", default));
        Assert.Equal(before, (FileOf("a").Describe(), FileOf("b").Describe()));
        Assert.False(Directory.Exists(Scratch));
    }

    [Fact]
    public async Task Every_column_of_every_table_has_a_merge_step()
    {
        var file = await OpenFileAsync("a");
        var columns = await file.ReadAsync(
            connection =>
                connection.QueryAsync<(string Table, string Column)>(
                    "SELECT t.name, c.name FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table'"
                ),
            default
        );

        var unmerged = columns
            .Where(column =>
                column.Table is not ("events" or "audit" or "fence" or "schema_version" or "sqlite_sequence")
            )
            .Where(column => column.Column != "key")
            .Where(column =>
                !MergeSteps
                    .Rows.Concat(MergeSteps.Progress)
                    .Any(step =>
                        step.Select.Split(' ', ',') is var words
                        && words.Contains(column.Table)
                        && words.Contains(column.Column)
                    )
            );

        // These three are recomputed.
        Assert.Equal([("placements", "followed"), ("vaults", "snapshots"), ("vaults", "used")], unmerged.Order());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_merge_that_is_interrupted_and_overtaken_by_the_collector_leaves_everything_once(int commits)
    {
        var file = await OpenFileAsync("a");
        for (var batch = 0; batch < 3; batch++)
        {
            Time.Now += TimeSpan.FromSeconds(1);
            Say(200);
        }

        Audit("a", "only");
        await CollectIntoAsync(file, "a");
        var interrupted = new HistoryMerge(file, Database)
        {
            OnCommitted = () =>
            {
                if (--commits == 0)
                    throw new InvalidOperationException();
            },
        };

        await Assert.ThrowsAsync<InvalidOperationException>(() => interrupted.RunAsync(default));
        await CollectAsync();
        await ImportAsync("a");

        await AssertAllOnceAsync();
        Assert.Equal(["only"], await ColumnAsync<string>("SELECT what FROM audit"));
    }

    [Fact]
    public async Task A_file_with_the_released_schema_is_imported_and_opens_without_a_new_schema_version()
    {
        var file = await OpenFileAsync("a");
        Say(3);
        Finish("a", "r1", "s1");
        await CollectIntoAsync(file, "a");
        await file.WriteAsync(
            transaction =>
                transaction.Connection!.ExecuteAsync(
                    """
                    DROP TABLE imports; DROP TABLE screenshots;
                    ALTER TABLE fence DROP COLUMN merged_until; ALTER TABLE operations DROP COLUMN provisional
                    """,
                    transaction: transaction
                ),
            default
        );

        await ImportAsync("a");
        var reopened = await OpenFileAsync("a");
        Say(2);
        await CollectIntoAsync(reopened, "a");
        await CollectAsync();

        await AssertAllOnceAsync();
        await AssertAllOnceAsync(reopened);
        Assert.NotNull(await Database.Operations.FindAsync("nightly:r1", default));
        Assert.NotNull(await reopened.Operations.FindAsync("nightly:r1", default));
        Assert.Equal([5], await ColumnAsync<long>("SELECT max(version) FROM schema_version"));
    }

    [Fact]
    public async Task Entries_that_the_journal_has_dropped_are_not_reported_lost_after_an_import()
    {
        var file = await OpenFileAsync("a");
        Say(5);
        await CollectIntoAsync(file, "a");
        await Nodes.RestartAsync("a");
        var journal = Path.Combine(StateOf("a"), "events.jsonl");
        await File.WriteAllLinesAsync(journal, (await File.ReadAllLinesAsync(journal))[3..]);

        await ImportAsync("a");
        Say(1);
        await CollectAsync();

        await AssertAllOnceAsync();
        Assert.DoesNotContain(await EventsAsync(), row => row.Kind == JournalReading.Gap);
    }

    [Theory]
    [InlineData(6, false, "")]
    [InlineData(6, true, "")]
    [InlineData(2, false, "2 entries of node a were lost, numbers 3 to 4")]
    [InlineData(2, true, "2 entries of node a were lost, numbers 3 to 4")]
    public async Task After_a_merge_a_gap_names_only_what_both_databases_lack(
        int early,
        bool isGapImported,
        string left
    )
    {
        var file = await OpenFileAsync("a");
        var (first, second) = isGapImported ? (Database, file) : (file, Database);
        Say(early);
        await CollectIntoAsync(first, "a");
        Say(8 - early);
        await Nodes.RestartAsync("a");
        var journal = Path.Combine(StateOf("a"), "events.jsonl");
        await File.WriteAllLinesAsync(journal, (await File.ReadAllLinesAsync(journal))[4..]);
        await CollectIntoAsync(second, "a");
        Assert.Single(await EventsAsync(second), row => row.Kind == JournalReading.Gap);

        await ImportAsync("a");
        await new HistoryMerge(file, Database).RunAsync(default);

        var events = (await EventsAsync()).ToLookup(row => row.Kind);
        Assert.Equal(left, string.Concat(events[JournalReading.Gap].Select(row => row.Message.Split(':')[0])));
        Assert.Equal(isGapImported ? 0 : 1, events[JournalCoverage.GapFilled].Count());
        Assert.Equal(Math.Min(early + 4, 8), events["tick"].Count());
    }

    [Fact]
    public async Task Measurements_from_different_parts_of_an_hour_are_all_counted_once()
    {
        var file = await OpenFileAsync("a");
        await file.Samples.AddAsync([new(Chart.Rpo, "db", Start, 10), new(Chart.Rpo, "db", Start, 20)], default);
        await Database.Samples.AddAsync([new(Chart.Rpo, "db", Start.AddMinutes(30), 60)], default);

        await ImportAsync("a");
        await new HistoryMerge(file, Database).RunAsync(default);

        Assert.Equal([3, 3], await ColumnAsync<long>("SELECT count FROM samples WHERE step > 300"));
        Assert.Equal([90, 90], await ColumnAsync<double>("SELECT total FROM samples WHERE step > 300"));
    }

    [Fact]
    public async Task A_forgotten_snapshot_does_not_return_with_an_older_file()
    {
        var (old, current) = (await OpenFileAsync("a"), await OpenFileAsync("b"));
        Finish("a", "r1", "forgotten");
        await CollectIntoAsync(old, "a");
        CatalogueEntry kept = new()
        {
            Id = "kept",
            Taken = Start,
            Host = "h",
            Paths = [],
            Tags = [],
            Status = "complete",
            Facts = new() { Consistency = "crash" },
        };
        await current.Snapshots.ReplaceCatalogueAsync(Vault, [kept], Start.AddDays(1), default);

        await ImportAsync("b");
        await ImportAsync("a");

        Assert.Equal(["kept"], await ColumnAsync<string>("SELECT id FROM snapshots"));
        Assert.Equal([kept.Facts.ToJson()], await ColumnAsync<string>("SELECT facts FROM snapshots"));
    }

    [Fact]
    public async Task A_file_that_changes_or_is_damaged_is_not_recorded_as_imported()
    {
        await OpenFileAsync("a");
        _onRead = () =>
            File.SetLastWriteTimeUtc(FileOf("a").Describe().Path, (Time.Now += TimeSpan.FromSeconds(1)).UtcDateTime);
        Assert.Equal(
            "history.file-changed",
            (await Assert.ThrowsAsync<HoldfastException>(() => ImportAsync("a"))).Code
        );

        _onRead = () => { };
        Directory.CreateDirectory(Path.Combine(StateOf("b"), "management"));
        await File.WriteAllTextAsync(FileOf("b").Describe().Path, new string('x', 8192));
        Assert.Equal(FileImporter.Damaged, (await Assert.ThrowsAsync<HoldfastException>(() => ImportAsync("b"))).Code);

        Assert.Empty(await ColumnAsync<string>("SELECT node FROM imports"));
    }

    [Fact]
    public async Task A_damaged_table_does_not_keep_the_others_out_or_advance_the_journal_position()
    {
        var file = await OpenFileAsync("a");
        Say(3);
        Audit("a", "intact");
        await CollectIntoAsync(file, "a");
        var offset = await file.ReadAsync(
            connection =>
                connection.ExecuteScalarAsync<long>(
                    "SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size WHERE name = 'events'"
                ),
            default
        );
        await file.DisposeAsync(); // Moves the WAL into the file.
        using (var handle = File.OpenHandle(FileOf("a").Describe().Path, FileMode.Open, FileAccess.Write))
            await RandomAccess.WriteAsync(handle, new byte[64], offset);

        var error = await Assert.ThrowsAsync<HoldfastException>(() => ImportAsync("a"));

        Assert.Equal(FileImporter.Damaged, error.Code);
        Assert.Equal(["intact"], await ColumnAsync<string>("SELECT what FROM audit"));
        await CollectAsync();
        await AssertAllOnceAsync();
    }

    [Fact]
    public async Task A_file_that_disappeared_is_reported_once()
    {
        await ImportAsync("never-owned");
        await ImportAsync("reinstalled", epoch: "1.4");
        await ImportAsync("reinstalled", epoch: "1.4");

        Assert.Equal(
            [(FileImporter.FileLost, "reinstalled")],
            (await EventsAsync()).Select(row => (row.Kind, row.Node))
        );
    }

    [Fact]
    public async Task Runs_and_audit_entries_from_the_cluster_store_are_completed_by_the_journal_without_duplicates()
    {
        var (run, entry) = (Finish("a", "r1", "s1"), Audit("a", "run nightly"));
        var job = new JobInfo("nightly", "backup", "daily", JobState.Completed, "", null, null, run, null);

        for (var round = 0; round < 2; round++)
        {
            await StoreBackfill.RestoreRunsAsync(Database, new(job, "", null, null, [run]), null, default);
            await StoreBackfill.RestoreAuditAsync(
                Database,
                [entry, entry with { What = "busy", Outcome = null }],
                default
            );
            var row = await Database.Operations.FindAsync("nightly:r1", default);
            Assert.Equal(("completed", round == 0 ? null : Vault), (row?.State, row?.Vault));
            await CollectAsync();
        }

        Assert.NotNull(await Database.Snapshots.FindAsync(Vault, "s1", default));
        Assert.Equal(["run nightly"], await ColumnAsync<string>("SELECT what FROM audit"));
    }

    [Fact]
    public async Task A_restored_alert_never_replaces_a_later_state()
    {
        await Database.Alerts.PutAsync(Alert("x", "open"), null, default);
        await Database.Alerts.PutAsync(Alert("x", "acknowledged"), "eve", default, onlyIfNewer: true);
        await Database.Alerts.PutAsync(Alert("x", "open"), null, default, onlyIfNewer: true);

        Assert.Equal("acknowledged", (await Database.Alerts.FindAsync("x", default))?.State);
        Assert.Equal(2, (await Database.Alerts.HistoryAsync("x", default)).Length);
    }

    [Fact]
    public async Task A_message_with_a_nul_character_does_not_stop_the_collection()
    {
        Nodes["a"].Add("job.failed", "a\0b");

        await CollectAsync();

        Assert.Equal("a\uFFFDb", Assert.Single(await EventsAsync()).Message);
    }

    Task<HistoryFile> IHistoryFiles.DescribeAsync(string node, CancellationToken cancellationToken) =>
        Task.FromResult(FileOf(node).Describe());

    Task<byte[]> IHistoryFiles.ReadAsync(string node, HistoryFileRange range, CancellationToken cancellationToken)
    {
        _onRead();
        return FileOf(node).ReadAsync(range, cancellationToken);
    }

    private string Scratch => Path.Combine(Folder.Path, "scratch");

    private string StateOf(string node) => Path.Combine(Folder.Path, "nodes", node);

    private LocalHistoryFile FileOf(string node) => new(StateOf(node));

    // It stays open, so its rows are still in the WAL, as after a power cut.
    private Task<RepositoryDatabase> OpenFileAsync(string node) =>
        OpenAsync(7, new() { Address = $"sqlite:{ManagementRole.HistoryIn(StateOf(node))}" });

    private Task ImportAsync(string node, string? epoch = null) =>
        new FileImporter(this, Database, Scratch, Time).ImportAsync(node, epoch, default);

    private Task CollectIntoAsync(RepositoryDatabase file, string node) => Collector(file).CollectAsync(node, default);

    private Task<IEnumerable<T>> ColumnAsync<T>(string sql) =>
        Database.ReadAsync((DbConnection connection) => connection.QueryAsync<T>(sql), default);

    private void Own(string node, string epoch) =>
        Nodes[node]
            .Add(
                "role.online",
                "web is online",
                "web",
                data: new(Owner: new OwnerEntry("web", node, epoch, false, null, null))
            );

    private AuditEntry Audit(string node, string what)
    {
        var entry = new AuditEntry(Time.Now, "eve", "socket", node, what, "done");
        Nodes[node].Add("audit", what, data: new(Change: entry));
        return entry;
    }

    private RunInfo Finish(string node, string id, string snapshot)
    {
        Dictionary<string, long> figures = new()
        {
            ["bytes"] = 100,
            ["bytesAdded"] = 10,
            ["milliseconds"] = 5,
        };
        var run = new RunInfo(
            id,
            Time.Now,
            JobState.Completed,
            "done",
            node,
            1,
            0,
            0,
            Time.Now,
            Time.Now,
            snapshot,
            figures
        );
        var entry = new RunEntry("nightly", new("backup", Vault, "h", [], []), run, snapshot, [1, 2, 3]);
        Nodes[node].Add("job.completed", id, data: new(Run: entry));
        return run;
    }

    private static AlertRow Alert(string id, string state) =>
        new()
        {
            Id = id,
            Rule = "rule",
            Severity = "warning",
            Subject = "cluster",
            Sentence = "Something failed.",
            Opened = Start,
            Last = Start,
            Count = 1,
            State = state,
        };
}
