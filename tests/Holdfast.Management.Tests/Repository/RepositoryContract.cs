using System.Collections.Immutable;
using Dapper;
using Holdfast.Cluster;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.History;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository;
using Holdfast.Management.Repository.Queries;
using Holdfast.Management.Repository.Rows;
using Holdfast.Management.Repository.Tables;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Management.Tests.Repository;

/// <summary>What both databases do alike.</summary>
public abstract class RepositoryContract : IAsyncLifetime
{
    protected static readonly DateTimeOffset Start = new(2026, 11, 1, 2, 0, 0, TimeSpan.Zero);
    private readonly StillClock _time = new(Start);
    private readonly List<RepositoryDatabase> _opened = [];
    private RepositoryDatabase _database = null!;

    protected abstract RepositoryOptions Options { get; }

    public virtual async Task InitializeAsync() => _database = await OpenAsync(1);

    public virtual async Task DisposeAsync()
    {
        foreach (var database in _opened) await database.DisposeAsync();
    }

    [Fact]
    public async Task Pages_have_each_run_once_newest_first_also_of_one_instant_and_while_new_ones_come()
    {
        await PutAsync(Enumerable.Range(0, 25).Select(i => Run("nightly", i, at: Start.AddMinutes(i / 5))));

        var (seen, after) = (new List<string>(), (string?)null);
        do
        {
            var page = await _database.Operations.ListAsync(new OperationsQuery { After = after, Limit = 4 }, default);
            seen.AddRange(page.Items.Select(row => row.Run));
            after = page.Next;
            await PutAsync([Run("other", 100 + seen.Count, at: Start.AddDays(1))]);
        }
        while (after is not null);

        Assert.Equal(25, seen.Count);
        Assert.Equal(25, seen.Distinct().Count());
        Assert.Equal(seen.OrderByDescending(Minute).Select(Minute), seen.Select(Minute));

        static int Minute(string run) => int.Parse(run[1..], System.Globalization.CultureInfo.InvariantCulture) / 5;
    }

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(600, 672, 72)]
    [InlineData(696, 840, 144)]
    public async Task The_maximum_age_covers_all_runs_of_30_days(int resumedHoursAgo, int stoppedHoursAgo, int expected)
    {
        await PutAsync([
            .. from hours in Enumerable.Range(0, 900)
            where hours <= resumedHoursAgo || hours >= stoppedHoursAgo
            let at = Start.AddHours(-hours)
            select Run(hours % 24 == 0 ? "base" : "wal", hours, at) with { Started = at, Ended = at },
        ]);

        var history = new Holdfast.Management.Compliance.ExposureHistory(_database);
        var past = await history.ReadAsync(["base", "wal"], [], Start, default);

        Assert.Equal(TimeSpan.FromHours(expected), past.Worst);
        Assert.Same(past, await history.ReadAsync(["base", "wal"], [], Start.AddSeconds(1), default));
        Assert.NotSame(past, await history.ReadAsync(["base", "wal"], [], Start.AddMinutes(10), default));
    }

    [Fact]
    public async Task Runs_are_counted_by_local_day_across_a_clock_change()
    {
        var (now, zone) = (new DateTimeOffset(2026, 3, 30, 12, 0, 0, default), "Europe/Berlin");
        var days = Management.Api.BackupCalendarOperations.DaysUntil(now, TimeZoneInfo.FindSystemTimeZoneById(zone));
        OperationRow At(int run, DateTimeOffset at, string state, string figure = "incomplete", long value = 0) =>
            Run("nightly", run, state: state, at: at) with
            {
                Started = at, Figures = ImmutableSortedDictionary<string, long>.Empty.Add(figure, value),
            };
        await PutAsync([
            At(0, days[0].AddSeconds(-1), "completed"), At(1, days[29].AddSeconds(-1), "completed"),
            At(2, days[29], "completed", value: 1), At(3, now, "failed", "partial", 1),
            At(4, now, "failed"), At(5, now, "missed"), At(6, now, "skipped"),
        ]);

        var counts = await _database.Operations.CountByDayAsync(["nightly", "other"], days, default);

        Assert.Equal(TimeSpan.FromHours(23), days[29] - days[28]);
        Assert.Equal(new() { [("nightly", 28)] = new(1, 0, 0), [("nightly", 29)] = new(0, 2, 2) }, counts);
    }

    [Fact]
    public async Task A_summary_counts_each_run_in_the_period_in_which_it_ended()
    {
        var end = Start.AddDays(1);
        await PutAsync([
            Run("nightly", 0, at: Start.AddDays(-9)) with { Ended = Start },
            Run("nightly", 1, state: "failed") with { Ended = Start.AddHours(3), Reason = "disk full" },
            Run("nightly", 2) with { Ended = Start.AddHours(1), Figures = ImmutableSortedDictionary<string, long>.Empty.Add("incomplete", 1) },
            Run("nightly", 3, state: "missed") with { Ended = Start.AddHours(2) },
            Run("nightly", 4, state: "skipped") with { Ended = Start.AddHours(4) },
            Run("nightly", 5) with { Ended = end },
            Run("nightly", 6, state: "running"),
        ]);

        Assert.Equal([new("nightly", "backup", 1, 1, 1, 1, 1, Start, "disk full")], await _database.Operations.SummarizeAsync(Start, end, default));
        Assert.Equal([new("nightly", "backup", 1, LastSuccess: end)], await _database.Operations.SummarizeAsync(end, end.AddDays(1), default));
    }

    [Theory]
    [InlineData("office")]
    [InlineData("fleet:laptop")]
    public async Task Growth_and_its_trend_come_from_measurements_and_are_unknown_before_the_first(string name)
    {
        var history = new Capacity.CapacityHistory(_database.Samples, _time);
        List<long?> rates = [];
        foreach (var day in Enumerable.Range(0, 8))
        {
            _time.Now = Start.AddDays(day);
            rates.Add((await history.RecordAsync([new(name, _time.Now, 1000 + (100 * day), 5000)], default))[name]);
        }

        Assert.Equal([null, 100, 100, 100, 100, 100, 100, 100], rates);
        Assert.Equal(100, await GrowthAsync(6, 7));
        Assert.Equal(700, await GrowthAsync(0, 7));
        Assert.Equal(200, await GrowthAsync(1, 3));
        Assert.Null(await GrowthAsync(-1, 7));

        async Task<long?> GrowthAsync(int from, int to) =>
            (await history.WithGrowthAsync([new(name, SizeBytes: 1700)], Start.AddDays(from).AddMinutes(30), Start.AddDays(to).AddMinutes(30), default))[0].GrowthBytes;
    }

    [Fact]
    public async Task Fence_secrets_in_old_events_and_audit_entries_are_masked()
    {
        const string Stored = "fence_test token=sesame";
        await WriteAsync(async transaction =>
        {
            await EventsTable.AddAsync(transaction, Event(0, Stored));
            await AuditTable.AddAsync(transaction, new AuditRow(0, Start, "root", "local", "a", Stored, "done"));
        });

        var events = await _database.Events.ListAsync(new EventsQuery(), default);
        var audit = await _database.Audit.ListAsync(new AuditQuery(), default);

        Assert.Equal("fence_test token=***", Assert.Single(events.Items).Message);
        Assert.Equal("fence_test token=***", Assert.Single(audit.Items).What);
    }

    [Fact]
    public async Task What_a_machine_told_takes_the_place_of_what_it_told_before_until_it_is_forgotten()
    {
        await _database.Machines.PutAsync([new("b", Start, "[1]", "[]"), new("a", Start, "[]", "[]")], default);
        await _database.Machines.PutAsync([new("b", Start.AddHours(1), "[2]", "null")], default);
        Assert.Equal([new MachineRow("a", Start, "[]", "[]"), new MachineRow("b", Start.AddHours(1), "[2]", "null")], (await _database.Machines.ListAsync(default)).AsEnumerable());

        await _database.Machines.RemoveAsync(["a", "nobody"], default);

        Assert.Equal("b", Assert.Single(await _database.Machines.ListAsync(default)).Node);
    }

    [Fact]
    public async Task Filters_hold_together()
    {
        await PutAsync(Enumerable.Range(0, 40).Select(i => Run(i % 2 == 0 ? "even" : "odd", i, state: i % 4 == 0 ? "failed" : "completed", node: i % 5 == 0 ? "a" : "b", kind: i % 8 == 0 ? "prune" : "backup")));

        var page = await _database.Operations.ListAsync(new OperationsQuery(Job: "even", State: "failed", Node: "a", Kind: "prune") { From = Start, To = Start.AddMinutes(40) }, default);

        Assert.Equal(["r0"], page.Items.Select(row => row.Run));
        Assert.Null(page.Next);
        Assert.Equal(10, (await _database.Operations.ListAsync(new OperationsQuery(State: "failed"), default)).Items.Length);
        Assert.Equal(["r39"], (await _database.Operations.ListAsync(new OperationsQuery(Node: "b") { From = Start.AddMinutes(39) }, default)).Items.Select(row => row.Run));
    }

    [Fact]
    public async Task A_run_comes_back_with_all_that_was_known_of_it()
    {
        var row = Run("nightly", 1) with
        {
            Started = Start.AddSeconds(1), Ended = Start.AddSeconds(9), Reason = "it's \"done\"; 100 %", Attempts = 3, Resumed = 1, Retried = 1, Snapshot = "abcd", Vault = "/srv/vault",
            Figures = ImmutableSortedDictionary<string, long>.Empty.Add("bytes", long.MaxValue), Policy = "gold", Thing = "orders",
        };

        await PutAsync([row]);

        var found = await _database.Operations.FindAsync("nightly:r1", default);
        Assert.Equal(row with { Figures = found!.Figures }, found);
        Assert.Equal(row.Figures, found.Figures);
        Assert.Null(await _database.Operations.FindAsync("nightly:none", default));
        Assert.Null(await _database.Operations.FindAsync("none", default));
    }

    [Fact]
    public async Task What_is_over_stays_and_an_earlier_attempt_says_nothing_about_a_later_one()
    {
        var running = Run("nightly", 1, state: "running") with { Attempts = 2, Ended = null, Node = "b" };
        var over = Run("nightly", 1, state: "completed") with { Attempts = 2, Ended = Start.AddHours(1), Node = "b" };

        await PutAsync([running, running with { Attempts = 1, Node = "a" }]);
        Assert.Equal("b", (await _database.Operations.FindAsync("nightly:r1", default))!.Node);
        await PutAsync([over, running with { Attempts = 3 }, over with { State = "failed" }]);

        Assert.Equal("completed", (await _database.Operations.FindAsync("nightly:r1", default))!.State);
    }

    [Fact]
    public async Task A_rare_text_is_found_in_steps_that_look_at_a_bounded_number_of_events_each()
    {
        await FillAsync(KeyedList.MostLooked + 3_000);

        var (steps, found) = await SearchAsync();

        Assert.Equal("a needle, 100% Odd_one", Assert.Single(found).Message);
        Assert.Equal(2, steps);
    }

    [Fact]
    public async Task A_page_that_takes_too_long_says_from_where_to_go_on()
    {
        await FillAsync(1600);
        _time.Step = KeyedList.LookLimit; // Over after the first part.

        var (steps, found) = await SearchAsync();

        Assert.Single(found);
        Assert.Equal(4, steps);
    }

    [Fact]
    public async Task Events_are_filtered_by_a_kind_or_by_how_it_begins_and_followed_by_their_id()
    {
        await WriteAsync(async transaction =>
        {
            foreach (var (kind, i) in new[] { "role.online", "role_x", "job.failed", "role.offline" }.Select((kind, i) => (kind, i)))
                await EventsTable.AddAsync(transaction, Event(i, kind) with { Kind = kind, Role = i == 0 ? "orders" : null });
        });

        Assert.Equal(["role.online", "role.offline"], (await _database.Events.ListAsync(new EventsQuery("role.*"), default)).Items.Select(row => row.Kind));
        Assert.Equal(["role.online"], (await _database.Events.ListAsync(new EventsQuery(Role: "orders", Node: "a", Kind: "role.online"), default)).Items.Select(row => row.Kind));
        var all = await _database.Events.AfterAsync(0, 10, default);
        Assert.Equal(["role_x", "job.failed"], (await _database.Events.AfterAsync(all[0].Id, 2, default)).Select(row => row.Kind));
        Assert.Equal(all[^1].Id, await _database.Events.LastIdAsync(default));
    }

    [Fact]
    public async Task An_owner_that_could_not_say_when_it_ended_ended_when_the_next_began()
    {
        await WriteAsync(async transaction =>
        {
            await PlacementsTable.BeginAsync(transaction, "orders", new Epoch(1, 1), "a", Start, "firstStart", null);
            await PlacementsTable.BeginAsync(transaction, "orders", new Epoch(1, 2), "b", Start.AddHours(1), "nodeLost", 1.25);
            await PlacementsTable.BeginAsync(transaction, "orders", new Epoch(1, 2), "b", Start.AddHours(2), "nodeLost", 9); // Online again at the same epoch.
            await PlacementsTable.BeginAsync(transaction, "other", new Epoch(1, 2), "b", Start.AddMinutes(1), null, null);
            await PlacementsTable.EndAsync(transaction, "orders", new Epoch(1, 2), Start.AddHours(3));
        });

        var rows = (await _database.Placements.ListAsync(new PlacementsQuery("orders"), default)).Items;

        Assert.Equal([new("orders", "b", "1.2", Start.AddHours(1), Start.AddHours(3), "nodeLost", 1.25), new("orders", "a", "1.1", Start, Start.AddHours(1), "firstStart", null)], rows.ToArray());
        Assert.Null((await _database.Placements.ListAsync(new PlacementsQuery("other", "b"), default)).Items[0].To);
    }

    [Fact]
    public async Task Owners_that_are_heard_of_in_any_order_end_when_the_next_one_began()
    {
        await WriteAsync(async transaction =>
        {
            foreach (var number in (int[])[3, 1, 4, 2]) await PlacementsTable.BeginAsync(transaction, "orders", new Epoch(1, number), "a", Start.AddHours(number), null, null);
        });

        var rows = (await _database.Placements.ListAsync(new PlacementsQuery("orders"), default)).Items;

        Assert.Equal([(4, null), (3, 4), (2, 3), (1, 2)], rows.Select(row => ((int)(row.From - Start).TotalHours, (int?)(row.To - Start)?.TotalHours)));
    }

    [Fact]
    public async Task What_a_vault_holds_is_counted_where_it_changes()
    {
        static CatalogueEntry Entry(string id, long? added) => new() { Id = id, Taken = Start, Host = "a", DeltaBytes = added };
        await WriteAsync(async transaction =>
        {
            await VaultsTable.SeeAsync(transaction, "v1", Start, null);
            foreach (var (id, added) in new (string, long?)[] { ("s1", 7), ("s2", null), ("s2", 5), ("s1", 9), ("s3", null) }) await SnapshotsTable.PutAsync(transaction, "v1", Entry(id, added), null, null);
        });
        Assert.Equal((3, 14), (await _database.Vaults.ListAsync(default)).Select(row => (row.Snapshots, row.UsedBytes)).Single());

        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s2", null), Entry("s4", 1)], Start, default);

        Assert.Equal((2, 6), (await _database.Vaults.ListAsync(default)).Select(row => (row.Snapshots, row.UsedBytes)).Single());
    }

    [Fact]
    public async Task An_alert_has_a_line_of_history_for_each_state_it_came_to()
    {
        var alert = new AlertRow { Id = "rpo:orders", Rule = "rpo", Severity = "critical", Subject = "orders", Sentence = "The RPO of orders is broken.", Opened = Start, Last = Start, State = "open", Flapping = true };
        await _database.Alerts.PutAsync(alert, null, default);
        await _database.Alerts.PutAsync(alert with { Last = Start.AddMinutes(1), Count = 2 }, null, default);
        var acknowledged = alert with { Last = Start.AddMinutes(2), Count = 3, State = "acknowledged", AcknowledgedBy = "ann", Comment = "on it" };
        await _database.Alerts.PutAsync(acknowledged, "ann", default);

        Assert.Equal(acknowledged, await _database.Alerts.FindAsync(alert.Id, default));
        Assert.Equal([acknowledged], (await _database.Alerts.ListAsync(new("acknowledged"), default)).Items.ToArray());
        Assert.Empty((await _database.Alerts.ListAsync(new AlertsQuery("open"), default)).Items);
        await _database.Alerts.PutAsync(acknowledged with { State = "closed", Closed = Start.AddMinutes(5) }, null, default);
        Assert.Equal([new(Start, "open", null, alert.Sentence), new(Start.AddMinutes(2), "acknowledged", "ann", "on it"), new(Start.AddMinutes(5), "closed", null, alert.Sentence)], (await _database.Alerts.HistoryAsync(alert.Id, default)).ToArray());
        Assert.Empty((await _database.Alerts.ListAsync(new("acknowledged"), default)).Items);
    }

    [Fact]
    public async Task Restore_sources_group_snapshots_and_omit_forgotten_ones_and_WAL()
    {
        static CatalogueEntry Entry(string id, int hour, string path) => new() { Id = id, Taken = Start.AddHours(hour), Host = "a", Paths = [path] };
        CatalogueEntry[] entries =
        [
            Entry("a1", 1, "/srv/ä"), Entry("a2", 2, "/srv/ä"), Entry("a3", 3, "/srv/ä") with { Status = "forgotten" }, Entry("b1", 4, "/srv/ä") with { Host = "b" }, Entry("c1", 5, "/wal"),
            Entry("d1", 6, "/wal") with { Host = "shop", Facts = new() { DatabaseBackup = "log" } }, Entry("e1", 7, "/holdfast-cluster/office/1/manifest.json"),
        ];
        await _database.Snapshots.ReplaceCatalogueAsync("v1", entries, Start, default);
        await _database.Snapshots.ReplaceCatalogueAsync("v2", [entries[0]], Start, default);

        Assert.Equal("c1:1 b1:1 a2:2 a1:1", await SourcesAsync(null, null));
        Assert.Equal("b1:1 a2:2", await SourcesAsync("v1", "SRV/ä"));
        Assert.Equal("", await SourcesAsync(null, "%"));
        Assert.Equal("a2 a1", await IdsAsync(new(Vault: "v1", Source: "a1")));
        Assert.Equal("a1", await IdsAsync(new(Vault: "v1", Source: "a2") { To = Start.AddHours(2) }));
        Assert.Equal("b1", await IdsAsync(new(Vault: "v1", Id: "b")));
        Assert.Equal("d1", await IdsAsync(new(Vault: "v1", Text: "shop")));
        Assert.Equal([Start.AddHours(6)], (await _database.Snapshots.ListLogTimesAsync("shop", default))["v1"]);
        Assert.Empty(await _database.Snapshots.ListLogTimesAsync("b", default));

        async Task<string> SourcesAsync(string? vault, string? text) =>
            string.Join(' ', (await _database.Snapshots.ListSourcesAsync(vault, null, text, default)).Sources.Select(source => $"{source.Latest.Id}:{source.Count}"));
        async Task<string> IdsAsync(SnapshotsQuery query) => string.Join(' ', (await _database.Snapshots.ListAsync(query, default)).Items.Select(row => row.Id));
    }

    [Fact]
    public async Task A_listing_replaces_the_catalogue_of_its_vault_alone_and_keeps_what_only_results_knew()
    {
        static CatalogueEntry Entry(string id, int hour) => new() { Id = id, Taken = Start.AddHours(hour), Host = "a", Paths = ["/srv/ä"], Tags = ["t"] };
        await WriteAsync(async transaction =>
        {
            await SnapshotsTable.PutAsync(transaction, "v1", Entry("s1", 1) with { DeltaBytes = 7, Type = "full" }, "nightly:r1", "orders");
            await SnapshotsTable.ProveAsync(transaction, "v1", "s1", new SnapshotProof("completed", Start.AddHours(5)));
            await SnapshotsTable.ProveAsync(transaction, "v1", "s1", new SnapshotProof("failed", Start.AddHours(4)));
            await SnapshotsTable.PutAsync(transaction, "v1", Entry("s2", 2), null, null);
            await SnapshotsTable.PutAsync(transaction, "v2", Entry("s1", 1), null, null);
        });

        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s1", 1) with { Status = "held" }, Entry("s3", 3) with { Type = "incremental" }], Start.AddDays(1), default);

        var rows = (await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items;
        Assert.Equal(["s3", "s1"], rows.Select(row => row.Id));
        Assert.Equal(("held", 7L, "nightly:r1", "orders", new SnapshotProof("completed", Start.AddHours(5)), "full"), (rows[1].Status, rows[1].DeltaBytes, rows[1].Operation, rows[1].Thing, rows[1].Proof, rows[1].Type));
        Assert.Equal(["/srv/ä"], rows[1].Paths.ToArray());
        Assert.Equal("incremental", rows[0].Type);
        Assert.NotNull(await _database.Snapshots.FindAsync("v2", "s1", default));
        Assert.Equal(new VaultRow("v1", 2, 7, Start.AddDays(1), Start.AddDays(1)), Assert.Single(await _database.Vaults.ListAsync(default)));
    }

    [Fact]
    public async Task A_snapshot_whose_tags_were_changed_keeps_its_run_its_thing_and_its_proof()
    {
        static CatalogueEntry Entry(string id, string? first) => new() { Id = id, Original = first, Taken = Start, Host = "a" };
        await WriteAsync(async transaction =>
        {
            await SnapshotsTable.PutAsync(transaction, "v1", Entry("s1", null), "nightly:r1", "orders");
            await SnapshotsTable.ProveAsync(transaction, "v1", "s1", new SnapshotProof("completed", Start.AddHours(5)));
        });

        foreach (var changed in (string[])["s2", "s3"])
        {
            await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry(changed, "s1")], Start, default);

            var row = Assert.Single((await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items);
            Assert.Equal((changed, "nightly:r1", "orders", new SnapshotProof("completed", Start.AddHours(5))), (row.Id, row.Operation, row.Thing, row.Proof));
        }
    }

    [Fact]
    public async Task A_snapshot_that_is_recorded_while_its_vault_is_listed_stays_in_the_catalog()
    {
        static CatalogueEntry Entry(string id) => new() { Id = id, Taken = Start, Host = "a" };
        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("kept"), Entry("removed")], Start, default);

        await _database.Snapshots.RefreshAsync("v1", async () =>
        {
            await WriteAsync(transaction => SnapshotsTable.PutAsync(transaction, "v1", Entry("new"), null, null));
            return [Entry("kept")];
        }, Start, default);

        Assert.Equal(["kept", "new"], (await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items.Select(row => row.Id).Order());
    }

    [Theory, InlineData(false, 130), InlineData(true, 141)]
    public async Task Only_a_finished_listing_removes_the_snapshots_that_no_page_confirmed(bool fails, int left)
    {
        var before = Enumerable.Range(0, 140).Select(Listed).ToList();
        await _database.Snapshots.ReplaceCatalogueAsync("v1", before, Start, default);

        var error = await Record.ExceptionAsync(() =>
            _database.Snapshots.RefreshAsync("v1", ListAsync, Start.AddDays(1), default));

        var vault = Assert.Single(await _database.Vaults.ListAsync(default));
        Assert.Equal(fails ? typeof(IOException) : null, error?.GetType());
        Assert.Equal((left, Start.AddDays(fails ? 0 : 1)), (vault.Snapshots, vault.Listed));

        async IAsyncEnumerable<CatalogDelta> ListAsync(IReadOnlyList<CatalogRange> known)
        {
            Assert.Equal(2, known.Count);
            yield return new([0], [Listed(200)]);
            yield return new([0], [Listed(139)]);
            await (fails ? Task.FromException(new IOException()) : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task Coverage_reuses_a_large_catalog_only_until_the_next_listing()
    {
        var cache = new SeriesCache(_database, _time, largeFrom: 1);
        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Listed(1)], Start, default);
        Assert.Same(await cache.ReadAsync(default), await cache.ReadAsync(default));

        await _database.Snapshots.ReplaceCatalogueAsync("v1", [], Start.AddSeconds(1), default);
        Assert.Empty(await cache.ReadAsync(default));
    }

    [Fact]
    public async Task A_late_job_result_adds_its_run_and_keeps_what_the_listing_saved()
    {
        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Listed(1)], Start, default);
        var result = Listed(1) with { Facts = null, Paths = [], Taken = Start };

        await WriteAsync(transaction => SnapshotsTable.PutAsync(transaction, "v1", result, "job:1", null));

        var row = (await _database.Snapshots.FindAsync("v1", result.Id, default))!;
        Assert.Equal(("job:1", "/srv", Listed(1).Taken), (row.Operation, Assert.Single(row.Paths), row.Taken));
    }

    [Fact]
    public async Task The_last_successful_test_restore_is_found_behind_many_failed_ones()
    {
        await PutAsync(Enumerable.Range(0, 60).Select(number =>
            Run("verify", number, state: number == 0 ? "completed" : "failed") with { Started = Start }));

        Assert.Single(await new VerificationHistory(_database).ReadAsync(["verify"], default));
    }

    [Fact]
    public async Task A_slow_listing_does_not_bring_back_a_snapshot_that_a_later_one_missed()
    {
        var slow = new TaskCompletionSource<IReadOnlyList<CatalogueEntry>>();
        var first = _database.Snapshots.RefreshAsync("v1", () => slow.Task, Start, default);
        var second = _database.Snapshots.ReplaceCatalogueAsync("v1", [], Start, default);
        await Task.WhenAny(second, Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System));

        slow.SetResult([new() { Id = "removed", Taken = Start, Host = "a" }]);
        await Task.WhenAll(first, second);

        Assert.Empty((await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items);
    }

    [Fact]
    public async Task What_was_forgotten_is_listed_and_not_counted()
    {
        static CatalogueEntry Entry(string id, string status) => new() { Id = id, Status = status, Taken = Start, Host = "a" };
        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s1", "complete"), Entry("s2", "forgotten")], Start, default);

        Assert.Equal(2, (await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items.Count());
        Assert.Equal(1, Assert.Single(await _database.Vaults.ListAsync(default)).Snapshots);
    }

    [Fact]
    public async Task The_shared_volumes_of_a_snapshot_are_what_was_said_last_and_silence_says_nothing()
    {
        static CatalogueEntry Entry(string id, params string[]? shared) => new() { Id = id, Taken = Start, Host = "a", SharedVolumes = shared is null ? null : [.. shared] };
        await WriteAsync(async transaction =>
        {
            await SnapshotsTable.PutAsync(transaction, "v1", Entry("s1", "orders/data"), null, null);
            await SnapshotsTable.PutAsync(transaction, "v1", Entry("s2", null), null, null);
        });
        Assert.Equal(["", "orders/data"], await SharedAsync());

        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s1", null), Entry("s2", "mail/data", "orders/data")], Start, default);
        Assert.Equal(["mail/data,orders/data", "orders/data"], await SharedAsync());
        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s1"), Entry("s2", null)], Start, default);
        Assert.Equal(["mail/data,orders/data", ""], await SharedAsync());

        async Task<IEnumerable<string>> SharedAsync() => (await _database.Snapshots.ListAsync(new SnapshotsQuery("v1"), default)).Items.OrderByDescending(row => row.Id, StringComparer.Ordinal).Select(row => string.Join(',', row.SharedVolumes));
    }

    [Fact]
    public async Task Which_machine_made_a_snapshot_its_run_knows_better_than_a_listing()
    {
        static CatalogueEntry Entry(string id, string? node) => new() { Id = id, Taken = Start, Host = "nightly", Node = node };
        await WriteAsync(transaction => SnapshotsTable.PutAsync(transaction, "v1", Entry("s1", "a"), "nightly:r1", null));

        await _database.Snapshots.ReplaceCatalogueAsync("v1", [Entry("s1", "a.example.com"), Entry("s2", "a.example.com"), Entry("s3", null)], Start, default);
        await WriteAsync(transaction => SnapshotsTable.PutAsync(transaction, "v1", Entry("s2", "a"), "nightly:r2", null));

        Assert.Equal(["s1", "s2"], (await _database.Snapshots.ListAsync(new SnapshotsQuery(Node: "a"), default)).Items.Select(row => row.Id).Order(StringComparer.Ordinal));
        Assert.Equal("nightly", (await _database.Snapshots.FindAsync("v1", "s1", default))!.Host);
    }

    [Fact]
    public async Task A_chart_has_means_and_extremes_in_no_more_points_than_it_may()
    {
        await _database.Samples.AddAsync([new(Chart.Outages, "orders", Start, 1), new(Chart.Outages, "orders", Start.AddMinutes(1), 3), new(Chart.Outages, "mail", Start.AddDays(-200), 5), new(Chart.Rpo, "orders", Start, 9)], default);

        var near = await _database.Samples.ReadAsync(Chart.Outages, Start.AddHours(-1), Start.AddHours(1), null, default);
        var far = await _database.Samples.ReadAsync(Chart.Outages, Start.AddDays(-300), Start.AddHours(1), null, default);

        Assert.Equal(new ChartPoint(Start, 2, 3), Assert.Single(Assert.Single(near).Points));
        Assert.Equal(["mail", "orders"], far.Select(series => series.Name));
        Assert.Equal(("s", 5.0), (far[0].Unit, far[0].Points[0].Mean));
        Assert.Equal("orders", Assert.Single(await _database.Samples.ReadAsync(Chart.Rpo, Start.AddDays(-1), Start.AddDays(1), "orders", default)).Name);
    }

    [Fact]
    public async Task A_key_is_taken_once_and_gives_its_first_answer_for_a_day()
    {
        Assert.Null(await _database.Idempotency.TakeAsync("ann/k", "POST /x", default));
        Assert.Equal(0, (await _database.Idempotency.TakeAsync("ann/k", "POST /y", default))!.Status);
        await _database.Idempotency.KeepAsync("ann/k", new KeptAnswer("POST /x", 201, "application/json", "{}"), default);
        await _database.Idempotency.ReleaseAsync("ann/k", default); // It is answered: too late.
        Assert.Equal(new KeptAnswer("POST /x", 201, "application/json", "{}"), await _database.Idempotency.TakeAsync("ann/k", "POST /x", default));

        _time.Now += TimeSpan.FromDays(1);

        Assert.Null(await _database.Idempotency.TakeAsync("ann/k", "POST /x", default));
    }

    [Fact]
    public async Task A_writer_of_an_older_epoch_is_refused_and_its_half_of_a_transaction_is_gone()
    {
        var newer = await OpenAsync(2);
        await PutAsync([Run("nightly", 1)], newer);

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => PutAsync([Run("nightly", 2)]));

        Assert.Equal("repository.fenced", refused.Code);
        Assert.False(_database.State.IsUp);
        Assert.Equal("repository.fenced", (await Assert.ThrowsAsync<HoldfastException>(() => _database.OpenAsync(default))).Code);
        Assert.Equal(["r1"], (await newer.Operations.ListAsync(new OperationsQuery(), default)).Items.Select(row => row.Run));
    }

    [Fact]
    public async Task A_transaction_that_fails_leaves_nothing()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(async transaction =>
        {
            await OperationsTable.PutAsync(transaction, Run("nightly", 1));
            throw new InvalidOperationException("killed");
        }));

        Assert.Empty((await _database.Operations.ListAsync(new OperationsQuery(), default)).Items);
        Assert.True(_database.State.IsUp);
    }

    [Fact]
    public async Task A_schema_of_a_newer_build_is_refused_and_left_alone()
    {
        await WriteAsync(transaction => transaction.Connection!.ExecuteAsync("INSERT INTO schema_version VALUES (99, '099-later.sql', 0)", transaction: transaction));

        var refused = await Assert.ThrowsAsync<HoldfastException>(() => OpenAsync(5));

        Assert.Equal("repository.too-new", refused.Code);
        await PutAsync([Run("nightly", 1)]); // The newer epoch did not take the fence.
    }

    [Fact]
    public async Task A_history_of_the_first_schema_is_brought_up_with_all_that_is_in_it()
    {
        await MakeFirstSchemaAsync(
            """
            INSERT INTO placements (role, generation, number, node, began, ended) VALUES ('orders', 1, 1, 'a', 1000, NULL), ('orders', 1, 2, 'b', 2000, NULL), ('mail', 1, 2, 'b', 3000, 4000);
            INSERT INTO vaults (vault, seen) VALUES ('v1', 1), ('v2', 1);
            INSERT INTO snapshots (vault, id, status, name, delta_bytes, shared_volumes, taken, host, paths, tags) VALUES ('v1', 's1', 'complete', 's1', 7, '[]', 1, 'a', '[]', '[]'), ('v1', 's2', 'complete', 's2', NULL, '[]', 1, 'a', '[]', '[]');
            INSERT INTO samples VALUES ('rpo', 86400, 'orders', 86400000, 2, 8.0, 5.0);
            """);

        await using var database = new RepositoryDatabase(Elsewhere, new Epoch(1, 2), _time, NullLogger<RepositoryDatabase>.Instance);
        await database.OpenAsync(default);

        Assert.Equal([("v1", 2, 7), ("v2", 0, null)], (await database.Vaults.ListAsync(default)).Select(row => (row.Vault, row.Snapshots, row.UsedBytes)));
        Assert.Equal(
            [("mail", 4000), ("orders", null), ("orders", 2000)], (await database.Placements.ListAsync(new PlacementsQuery(), default)).Items.Select(row => (row.Role, row.To?.ToUnixTimeMilliseconds())));
        Assert.Equal(new ChartPoint(DateTimeOffset.FromUnixTimeMilliseconds(86_400_000), 4, 5), (await database.Samples.ReadAsync(Chart.Rpo, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(9), null, default))[0].Points[0]);
        await database.Samples.AddAsync([new(Chart.Rpo, "orders", DateTimeOffset.FromUnixTimeMilliseconds(86_400_000), 1)], default); // Its key is the same.
    }

    [Fact]
    public async Task Processes_that_start_at_once_make_the_tables_once()
    {
        var opened = await Task.WhenAll(Enumerable.Range(2, 6).Select(epoch => Task.Run(async () =>
        {
            var database = new RepositoryDatabase(Elsewhere, new Epoch(1, epoch), _time, NullLogger<RepositoryDatabase>.Instance);
            lock (_opened) _opened.Add(database);
            try
            {
                await database.OpenAsync(default);
                return "opened";
            }
            catch (HoldfastException refused)
            {
                return refused.Code;
            }
        })));

        Assert.All(opened, outcome => Assert.Contains(outcome, (string[])["opened", "repository.fenced"]));
        Assert.Contains("opened", opened);
    }

    [Theory]
    [InlineData(0, null, "request.limit-invalid")]
    [InlineData(501, null, "request.limit-invalid")]
    [InlineData(1, "x", "request.after-invalid")]
    [InlineData(1, "1.2.3", "request.after-invalid")]
    public async Task A_page_that_cannot_be_is_refused(int limit, string? after, string code) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(() => _database.Events.ListAsync(new EventsQuery { Limit = limit, After = after }, default))).Code);

    [Fact]
    public async Task A_released_catalog_gains_facts_and_stays_usable_for_that_release()
    {
        const string Released = """
            INSERT INTO snapshots (vault, id, status, name, shared_volumes, taken, host, paths, tags) VALUES ('/v', @id, 'complete', @id, '[]', 1, 'h', '[]', '[]')
            ON CONFLICT (vault, id) DO UPDATE SET status = excluded.status
            """;
        await WriteAsync(transaction => transaction.Connection!.ExecuteAsync("ALTER TABLE snapshots DROP COLUMN facts", transaction: transaction));
        await WriteAsync(transaction => transaction.Connection!.ExecuteAsync(Released, new { id = "old" }, transaction));

        var upgraded = await OpenAsync(2);
        Assert.Equal("unknown", (await upgraded.Snapshots.FindAsync("/v", "old", default))!.Consistency);
        Assert.Empty(await upgraded.Snapshots.ListSeriesAsync(default));

        var listed = new CatalogueEntry { Id = "old", Name = "old", Taken = DateTimeOffset.FromUnixTimeMilliseconds(1), Host = "h", Facts = new() { Consistency = "crash", SafetyCopy = true, Volumes = ["db/data"] } };
        await upgraded.Snapshots.ReplaceCatalogueAsync("/v", [listed], Start, default);
        await WriteAsync(transaction => transaction.Connection!.ExecuteAsync(Released, new[] { new { id = "old" }, new { id = "new" } }, transaction), upgraded);
        await WriteAsync(transaction => SnapshotsTable.PutAsync(transaction, "/v", listed with { Facts = null }, "job:1", null), upgraded);

        var row = (await upgraded.Snapshots.FindAsync("/v", "old", default))!;
        Assert.Equal(("crash", true), (row.Consistency, row.SafetyCopy));
        var series = Assert.Single(await upgraded.Snapshots.ListSeriesAsync(default));
        Assert.Equal(("db/data", "old"), (Assert.Single(series.Content.Facts.Volumes), Assert.Single(series.Snapshots).Id));
        Assert.Equal(5, await upgraded.ReadAsync(connection => connection.ExecuteScalarAsync<long>("SELECT max(version) FROM schema_version"), default));
    }

    // As the build that knew no other left it.
    private async Task MakeFirstSchemaAsync(string rows)
    {
        await using var dialect = Elsewhere.Dialect();
        await using var connection = await dialect.OpenAsync(default);
        await using var transaction = await dialect.BeginWriteAsync(connection, default);
        await dialect.LockSchemaAsync(transaction, default);
        using var first = new StreamReader(typeof(RepositoryDatabase).Assembly.GetManifestResourceStream("001-begin.sql")!);
        await connection.ExecuteAsync(dialect.Translate($"CREATE TABLE schema_version (version {{int}} PRIMARY KEY, name {{text}} NOT NULL, at {{int}} NOT NULL){{strict}}; INSERT INTO schema_version VALUES (1, '001-begin.sql', 5); {await first.ReadToEndAsync()} {rows}"), transaction: transaction);
        await transaction.CommitAsync();
    }

    // A needle under a stack of hay.
    private Task FillAsync(int hay) => WriteAsync(async transaction =>
    {
        await EventsTable.AddAsync(transaction, Event(0, "a needle, 100% Odd_one"));
        await transaction.Connection!.ExecuteAsync($"INSERT INTO events (at, node, kind, message) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {hay}) SELECT {Start.ToUnixTimeMilliseconds()} + i, 'a', 'tick', 'hay' FROM n", transaction: transaction);
    });

    private async Task<(int Steps, List<EventRow> Found)> SearchAsync()
    {
        var (steps, after, found) = (0, (string?)null, new List<EventRow>());
        do
        {
            var page = await _database.Events.ListAsync(new EventsQuery(Text: "100% ODD_ONE") { After = after }, default);
            found.AddRange(page.Items);
            after = page.Next;
            steps++;
        }
        while (after is not null);
        return (steps, found);
    }

    protected static OperationRow Run(string job, int number, DateTimeOffset? at = null, string state = "completed", string node = "a", string kind = "backup") => new()
    {
        Job = job, Run = $"r{number}", Kind = kind, Due = at ?? Start.AddMinutes(number), State = state, Reason = "", Node = node, Attempts = 1, Ended = state == "running" ? null : Start.AddDays(1),
    };

    private static CatalogueEntry Listed(int number) => new()
    {
        Id = $"{number:x8}", Taken = Start.AddMinutes(number), Host = "a", Paths = ["/srv"],
        Facts = new() { Revision = CatalogFacts.CurrentRevision },
    };

    protected static EventRow Event(int minute, string message) => new(0, Start.AddMinutes(-minute), "a", "tick", null, null, null, message, null);

    /// <summary>Gets a database that nobody opened yet.</summary>
    protected abstract RepositoryOptions Elsewhere { get; }

    protected async Task<RepositoryDatabase> OpenAsync(long epoch)
    {
        var database = new RepositoryDatabase(Options, new Epoch(1, epoch), _time, NullLogger<RepositoryDatabase>.Instance);
        lock (_opened) _opened.Add(database);
        await database.OpenAsync(default);
        return database;
    }

    protected Task PutAsync(IEnumerable<OperationRow> rows, RepositoryDatabase? into = null) => WriteAsync(async transaction =>
    {
        foreach (var row in rows) await OperationsTable.PutAsync(transaction, row);
    }, into);

    protected Task WriteAsync(Func<System.Data.Common.DbTransaction, Task> act, RepositoryDatabase? into = null) => (into ?? _database).WriteAsync(async transaction =>
    {
        await act(transaction);
        return true;
    }, default);
}
