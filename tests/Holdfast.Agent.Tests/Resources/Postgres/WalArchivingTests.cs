using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Archiving;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Jobs;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Tests.Resources.Postgres;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class WalArchivingTests
{
    private const long System = 7;

    private static readonly RoleSpec Orders = new()
    {
        Name = new("orders"),
        Resources = [new() { Name = new("db"), Type = PostgresKeys.Type }],
        Replication = new() { Resource = new("db") },
    };

    [Fact]
    public void A_job_that_names_a_role_follows_it_and_gets_its_directory()
    {
        var job = Job("base", "");

        Assert.Empty(Problems(job));
        Assert.Equal(Orders.Name, Assert.Single(job.Affinity).Role);
        var properties = DatabaseJobs.PropertiesOn(View(job), job.Resources[0], TestRole.Node);
        var options = DatabaseJob.Kind.Read(new("base", properties));
        Assert.Equal(("orders", "/var/lib/postgresql/holdfast/orders"), (options.Name, options.Directory));
    }

    [Fact]
    public void Deleting_a_role_names_its_jobs()
    {
        var text = DatabaseChanges.DescribeKeptData(Orders, View(Job("base", ""), Job("bills", "", "other")));

        Assert.Contains("Job base fails until you delete it.", text, StringComparison.Ordinal);
        Assert.DoesNotContain("bills", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("data: /srv/pg", "orders", "cannot be combined with role")]
    [InlineData("placement: { with: other }", "orders", "remove its placement")]
    [InlineData("placement: { preferred: [a] }", "orders", "remove its placement")]
    [InlineData("", "other", "not a replicated PostgreSQL role")]
    [InlineData("", "'a b'", "not a replicated PostgreSQL role")]
    public void A_job_that_contradicts_its_role_is_refused(string line, string role, string message) =>
        Assert.Contains(message, Assert.Single(Problems(Job("base", line, role))), StringComparison.Ordinal);

    [Fact]
    public void WAL_is_spooled_only_for_a_WAL_job_and_adding_one_needs_no_restart()
    {
        var without = View(Job("base", ""), Job("wal", "type: log", "other"));
        var before = WalArchiving.Settings(without, Orders.Name);
        var after = WalArchiving.Settings(View(Job("wal", "type: log")), Orders.Name.On(TestRole.Node));

        Assert.Equal((":", WalArchiving.SpoolCommand), (before["archive_command"], after["archive_command"]));
        Assert.Equal(before["archive_mode"], after["archive_mode"]);
        Assert.Equal(new(0, 0), WalArchiving.StoredByAll(without, Orders.Name));
    }

    [Fact]
    public void Spooled_WAL_stays_until_every_job_has_stored_it_for_this_database()
    {
        var view = WithRun(View(Job("near", "type: log"), Job("far", "type: log")), "near", System, 3, 9);

        Assert.Equal(new(0, 0), WalArchiving.StoredByAll(view, Orders.Name));
        Assert.Equal(new(0, 0), WalArchiving.StoredByAll(WithRun(view, "far", System + 1, 3, 9), Orders.Name));
        Assert.Equal(new(3, 9), WalArchiving.StoredByAll(WithRun(view, "far", System, 3, 12), Orders.Name));
        Assert.Equal(new(0, 0), WalArchiving.StoredByAll(WithRun(view, "far", System, 2, 12), Orders.Name));
    }

    [Fact]
    public void Spooled_WAL_in_an_earlier_gap_of_any_vault_stays()
    {
        var view = WithRun(View(Job("near", "type: log"), Job("far", "type: log")), "near", System, 3, 9, gap: 4);

        Assert.Equal(new(3, 9, 4, 4), WalArchiving.StoredByAll(WithRun(view, "far", System, 3, 9), Orders.Name));
        Assert.Equal(new(3, 9, 4, 6), WalArchiving.StoredByAll(WithRun(view, "far", System, 3, 9, 6), Orders.Name));
    }

    [Fact]
    public async Task Trimming_keeps_later_segments_later_timelines_and_gaps()
    {
        var data = Directory.CreateTempSubdirectory("holdfast-spool-it's ");
        try
        {
            var spool = data.CreateSubdirectory(MemberFiles.Spool).FullName;
            string[] kept =
            [
                "00000001000000000000000A",
                "000000010000000100000000",
                "000000020000000000000010",
                "00000002000000000000001F",
                "000000030000000000000005",
                "notes",
            ];
            string[] removed = ["000000010000000000000009.partial", "00000002000000000000001E", "00000003.history"];
            foreach (var name in kept.Concat(removed))
                await File.WriteAllTextAsync(Path.Combine(spool, name), "wal");

            var result = await new FakeLeash { IsReal = true }.RunAsync(
                new()
                {
                    Unit = "orders/db",
                    Warrant = new("orders", 1, new(1, 1)),
                    Command = new SpoolLimit(2, 0x1E, 0x0A, 0x10).TrimCommand(data.FullName),
                    Timeout = TimeSpan.FromMinutes(1),
                },
                default
            );

            Assert.Equal(kept, Directory.GetFiles(spool).Select(Path.GetFileName).Order(StringComparer.Ordinal));
            Assert.True(SpoolUsage.Parse(result.Output) is { Bytes: > 0, FreeBytes: > 0 }, result.Output);
        }
        finally
        {
            data.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(100, 100, "")] // Something else fills the disk.
    [InlineData(1000, 100_000, "")]
    [InlineData(5000, 100_000, "database.spool-growing")]
    [InlineData(3000, 2000, "database.spool-growing")]
    [InlineData(3000, 900, "database.spool-discarded database.spool-growing")]
    public void A_large_spool_is_reported_and_is_discarded_before_it_fills_the_disk(
        long mebibytes,
        long free,
        string expected
    )
    {
        var leash = new FakeLeash { OnRun = _ => new RunResult(0, false, $"{mebibytes << 10} {free} {1 << 20}\n") };
        List<string> events = [];
        var keeper = new SpoolKeeper(TestRole.Context(Orders, leash), "/data", "postgres", (kind, _) =>
            events.Add(kind)
        );

        keeper.Tend(View(Job("wal", "type: log")));

        Assert.Equal(expected, string.Join(' ', events));
        Assert.Equal(expected.Length > 0, keeper.Problem is not null);
        Assert.Equal(
            events.Count == 2,
            leash.Runs.Last().Command.SequenceEqual(SpoolLimit.Everything.TrimCommand("/data"))
        );
        Assert.Empty(leash.Held);
    }

    [Theory]
    [InlineData("target-time", "2026-11-21T13:05:00+01:00", null)]
    [InlineData("target-time", "2026-11-21 13:05:00", "with an offset")]
    [InlineData("target-lsn", "16", "a WAL position")]
    [InlineData("vault", "rest:https://me:secret@vault.example/", "without credentials")]
    [InlineData("password-file", "key", "an absolute path")]
    [InlineData("database", "", "needs the key database")]
    [InlineData("target", "/etc", "target")]
    public void The_restore_map_is_validated(string key, string value, string? message)
    {
        Dictionary<string, string> map = new()
        {
            ["vault"] = "/v",
            ["password-file"] = "/p",
            ["database"] = "orders",
            [key] = value,
        };

        var problem = RestoreSource.Validate(map).SingleOrDefault();

        Assert.Equal(message is null, problem is null);
        Assert.Contains(message ?? "", problem ?? "", StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem ?? "", StringComparison.Ordinal);
    }

    private static RoleSpec Job(string name, string line, string role = "orders")
    {
        var yaml =
            $"kind: Job\nname: {name}\nrun: database\nrole: {role}\nvault: /v\npassword-file: /p\nschedule: every 1h\n{line}";
        var result = DeclarationReader.Read(yaml, "job.yaml", [TestRole.Node]);
        result.ThrowIfInvalid();
        return result.Roles.Single();
    }

    private static IEnumerable<string> Problems(RoleSpec job) =>
        DatabaseJobs
            .Validate(job, new Dictionary<RoleName, RoleSpec> { [Orders.Name] = Orders })
            .Select(problem => problem.Message);

    private static ClusterView View(params RoleSpec[] jobs)
    {
        var record = new ReplicationRecord
        {
            SystemId = $"{System}",
            Primary = new(TestRole.Node, "1"),
            Epoch = default,
            Timeline = 3,
        };
        var view = new ClusterView { Revision = 1 };
        return view with
        {
            Roles = jobs.Append(Orders)
                .ToImmutableSortedDictionary(role => role.Name, role => new Versioned<RoleSpec>(role, 1)),
            Replications = view.Replications.Add(Orders.Name, new(record, 1)),
        };
    }

    private static ClusterView WithRun(
        ClusterView view,
        string job,
        long system,
        long timeline,
        long segment,
        long gap = 0
    )
    {
        var failed = new JobRun
        {
            Id = "1",
            Due = default,
            State = JobState.Failed,
            Reason = "",
        };
        var figures = failed
            .Figures.Add(DatabaseJob.SystemFigure, system)
            .Add(DatabaseJob.TimelineFigure, timeline)
            .Add(DatabaseJob.SegmentFigure, segment)
            .Add(DatabaseJob.GapFirstFigure, gap)
            .Add(DatabaseJob.GapLastFigure, gap);
        var ledger = JobLedger.New(new(job), default) with
        {
            Runs = [failed, failed with { State = JobState.Completed, Figures = figures }],
        };
        return view with { Ledgers = view.Ledgers.SetItem(ledger.Job, new(ledger, 1)) };
    }
}
