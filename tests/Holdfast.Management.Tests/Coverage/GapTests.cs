using System.Text;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Management.Api;
using Holdfast.Management.Coverage;
using Holdfast.Management.Machines;
using Holdfast.Management.Policies;
using Holdfast.Management.Tests.Policies;
using Holdfast.Management.Vaults;
using static Holdfast.Contracts.Coverage.CoverageGap;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class GapTests
{
    private const string Disk = "disk:shop/data";
    private const string Protect = "holdfast coverage protect disk:shop/data --vault far";
    private static readonly GapAcceptance Details = new("scratch", "admin", Now);
    private readonly CoverageWorld _world = new();

    [Theory]
    [InlineData(JobStatus.Scheduled, "holdfast job run nightly --wait --timeout 24h")]
    [InlineData(JobStatus.Paused, "holdfast job resume nightly && holdfast job run nightly --wait --timeout 24h")]
    [InlineData(JobStatus.Disabled, Protect)]
    public void A_gap_is_closed_by_the_items_job_if_that_can_run(JobStatus status, string command)
    {
        _world.Job("nightly", "shop", Far + "/", "run=backup", "paths=/srv/shop");
        _world.Runs = job => job with { Info = Info(job.Name, status) };

        Assert.Equal(command, Assert.Single(_world[Disk].Gaps).Command);
    }

    [Fact]
    public void Dropped_data_is_a_gap_that_names_its_last_snapshot()
    {
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        var last = _world.Snapshot(host: "nightly", hoursAgo: 3);
        var dropout = new Model.Points.Dropout("/srv/shop/films", IsMount: false, Now.AddHours(-3), "4f2a9c1e");
        _world.Snapshot(new() { Dropouts = [dropout] }, host: "nightly", hoursAgo: 2);

        var gap = Assert.Single(_world[Disk].Gaps, gap => gap.Kind == DataDropped);
        Assert.Contains("/srv/shop/films is now skipped", gap.Reason);
        Assert.Contains($"accept-change far {last[..8]}", gap.Command);

        _world.Snapshot(host: "nightly", hoursAgo: 1);
        Assert.DoesNotContain(DataDropped, _world.GapsOf(Disk));
    }

    [Fact]
    public void A_file_that_kept_changing_is_named_until_a_backup_has_read_it_consistently()
    {
        _world.Snapshot(new() { Machine = true, ChangedFiles = ["/var/queue.dat"] }, ["/"], hoursAgo: 4);
        Assert.Contains(_world.Evaluate().Notices, notice => notice.Contains("/var/queue.dat kept changing"));

        _world.Snapshot(new() { Machine = true }, ["/"]);
        Assert.DoesNotContain(_world.Evaluate().Notices, notice => notice.Contains("kept changing"));
    }

    [Fact]
    public void A_server_is_listed_with_its_observed_engine_and_under_its_containers_name()
    {
        _world.Resource("shop", "server", "process", "command=mysqld --datadir=/srv/shop/db");
        _world.Servers.Add(("a", new("mysql", "/srv/shop/db", InRole: true)));
        _world.Servers.Add(("a", new("mysql", "/var/tmp/verification", InRole: true)));
        _world.Servers.Add(("b", new("postgresql", "/volumes/1f", "wiki")));

        var items = new ItemInventory(_world.Topology, _world.Jobs).List().Where(item => item.Kind == "database");

        Assert.Equal(
            ["shop mysql", "wiki@b postgresql"],
            items.Select(item => $"{item.Name} {item.Selection[0].Server?.Engine}")
        );
    }

    [Fact]
    public void A_volume_that_a_machine_backup_missed_is_a_gap_until_a_backup_is_complete()
    {
        _world.Snapshot(new() { Machine = true }, ["/", "/data"], hoursAgo: 4);
        _world.Snapshot(new() { Machine = true, Incomplete = true }, ["/", "/data"], hoursAgo: 3);
        Assert.Empty(_world.GapsOf("machine:a"));

        _world.Snapshot(new() { Machine = true, Incomplete = true }, ["/"], hoursAgo: 2);
        Assert.Equal([VolumeMissing], _world.GapsOf("machine:a"));
        Assert.Contains("lacks /data.", _world["machine:a"].Gaps[0].Reason);

        _world.Snapshot(new() { Machine = true }, ["/"]);
        Assert.Empty(_world.GapsOf("machine:a"));
    }

    [Fact]
    public void Without_root_no_policy_is_offered_for_a_machine()
    {
        _world.IsPrivileged = false;

        Assert.True(_world["machine:a"].Gaps is [{ NeedsRoot: true, Vault: null, Job: null }]);
        Assert.True(_world[Disk].Gaps is [{ NeedsRoot: false, Vault: "far" }]);
    }

    [Fact]
    public void A_missing_off_node_copy_is_closed_with_a_vault_off_the_node_that_the_job_can_open()
    {
        _world.UseVault("/srv/vault");
        _world.Vaults.Add(new("/srv/on-b", "backup") { ListedOn = ["b"] });
        _world.Job("nightly", "shop", "/srv/vault", "run=backup", "paths=/srv/shop");
        _world.Snapshot();
        Assert.StartsWith(
            "holdfast vault create backup-2 location=LOCATION && ",
            Assert.Single(_world[Disk].Gaps).Command
        );

        _world.Vaults.Add(new(Far, "far") { ListedOn = ["a"] });
        Assert.Equal(Protect, Assert.Single(_world[Disk].Gaps).Command);
    }

    [Fact]
    public void A_job_that_copies_a_database_live_is_not_suggested_for_it()
    {
        _world.Resource("shop", "server", "process", "command=postgres -D /srv/shop/pg");
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        _world.Snapshot();

        Assert.Equal(
            "holdfast coverage protect database:shop --vault far",
            Assert.Single(_world["database:shop"].Gaps).Command
        );
    }

    [Fact]
    public void The_policy_for_MariaDB_uses_the_socket_that_its_role_names()
    {
        _world.Resource("shop", "server", "process", "command=mariadbd --datadir=/srv/shop/db --socket=/srv/shop/s");

        var item = new ItemInventory(_world.Topology, _world.Jobs).List().Single(item => item.Id == "database:shop");

        Assert.Equal("/srv/shop/s", Assert.Single(item.Selection).Server?.Socket);
    }

    [Fact]
    public void A_name_is_quoted_in_commands_and_escaped_in_metrics()
    {
        _world.Servers.Add(("a", new("postgresql", "/it's \"$(x)\"")));
        var text = new StringBuilder();

        CoverageMetrics.Write(text, _world.Evaluate());

        Assert.Equal(
            """holdfast coverage protect 'database:/it'\''s "$(x)"@a' --vault far""",
            _world["database:/it's \"$(x)\"@a"].Gaps[0].Command
        );
        Assert.Contains("""holdfast_coverage_protected{kind="database",name="/it's \"$(x)\"@a"} 0""", text.ToString());
    }

    [Fact]
    public void The_policy_for_each_kind_of_item_compiles_to_a_backup_job()
    {
        _world.Resource("shop", "server", "process", "command=postgres -D /srv/shop/pg");
        _world.Resource("shop", "guest", "virtual-machine", "disks=/srv/shop/a.raw");
        _world.Resource("local", "guest", "virtual-machine", "disks=/var/vms/a.raw");
        _world.Servers.Add(("b", new("mariadb", "/var/lib/mysql")));
        _world.Job("home", "a", Far, "run=backup", "paths=/home/");
        _world.Job("image", "b", Far, "run=image", "path=/dev/sdc");
        var inventory = MachineInventory.Of(_world.Topology.Cluster, new Dictionary<string, MachineSight>());

        var policies = new ItemInventory(_world.Topology, _world.Jobs)
            .List()
            .Select(item => ProtectionPolicy.For(item, PolicySamples.Far, asRoot: true))
            .ToList();

        Assert.Equal(10, policies.Count);
        Assert.All(
            policies.Select(policy =>
                PolicyCompiler.Compile(policy, [PolicySamples.Far], inventory, PolicySamples.Schema)
            ),
            compiled =>
            {
                Assert.Empty(compiled.Problems);
                Assert.Single(compiled.Jobs, job => job.Purpose == "backup");
                Assert.Single(compiled.Jobs, job => job.Purpose == "prune");
                Assert.Single(compiled.Jobs, job => job.Purpose == "check");
            }
        );
    }

    [Theory]
    [InlineData("sales", false, false, true)]
    [InlineData("orders", false, false, false)]
    [InlineData("sales", true, false, false)]
    [InlineData("sales", false, true, false)]
    public void Protect_sets_retention_only_if_it_may_delete_and_would_delete_only_its_own_snapshots(
        string presentHost,
        bool isAppendOnly,
        bool needsApproval,
        bool hasRetention
    )
    {
        var obstacle = ProtectionPolicy.RetentionObstacle(
            ["orders"],
            [presentHost],
            new() { Immutable = isAppendOnly },
            needsApproval
        );

        Assert.Equal(hasRetention, obstacle is null);
    }

    [Fact]
    public void An_acceptance_covers_only_its_kinds_of_gap_and_is_no_protection()
    {
        _world.UseVault("/srv/vault");
        _world.Acceptances.Add(new(Disk, [NoRestorePoint], Details));
        Assert.Equal((Details, false), (_world[Disk].Gaps[0].Accepted, _world[Disk].Protected));
        Assert.Equal(new CoverageSummary(4, 0, 3, 1), _world.Evaluate().Summary);

        _world.Snapshot();
        Assert.Null(Assert.Single(_world[Disk].Gaps).Accepted);
    }

    [Fact]
    public void An_acceptance_ends_when_its_gap_closes_but_not_while_the_vault_is_away()
    {
        var accepted = new Acceptance(Disk, [NoOffNodeCopy], Details);
        Assert.Same(accepted, accepted.Remaining(_world[Disk]));

        _world.Snapshot();
        Assert.Null(accepted.Remaining(_world[Disk]));
        Assert.Null(accepted.Remaining(null));
        Assert.NotNull((accepted with { Item = "database:/var/lib/mysql@b" }).Remaining(null));
    }

    [Theory]
    [InlineData(true, AlertTrigger.CoverageGap)]
    [InlineData(false, AlertTrigger.JobFailed)]
    public void Each_open_gap_is_a_signal_with_a_trigger_that_every_node_can_read(
        bool hasOwnTrigger,
        AlertTrigger trigger
    )
    {
        _world.Acceptances.Add(new("machine:a", [NoRestorePoint], Details));

        var signals = CoverageSignals.Of(_world.Evaluate(), new HashSet<string>(), hasOwnTrigger);

        Assert.Equal(
            [
                "coverage:cluster:lab/no-restore-point",
                "coverage:machine:b/no-restore-point",
                "coverage:disk:shop/data/no-restore-point",
            ],
            signals.Select(signal => signal.Subject)
        );
        Assert.All(signals, signal =>
            Assert.Equal((trigger, "/coverage"), (signal.Trigger, OverviewOperations.PageOf(signal.Subject)))
        );
    }

    [Fact]
    public void Many_gaps_leave_room_for_other_alerts_and_keep_those_that_are_open()
    {
        foreach (var number in Enumerable.Range(0, 400))
            _world.Disk($"role{number}", "disk", $"/srv/{number}");
        const string Open = "coverage:disk:shop/data/no-restore-point";

        var subjects = CoverageSignals
            .Of(_world.Evaluate(), new HashSet<string> { Open }, true)
            .Select(signal => signal.Subject)
            .ToList();

        Assert.Equal(
            (CoverageSignals.MaxSignals + 1, Open, "coverage:more"),
            (subjects.Count, subjects[0], subjects[^1])
        );
    }

    [Fact]
    public void A_bare_name_must_be_unique()
    {
        string[] ids = ["database:shop", "vm:shop", "machine:a"];

        Assert.Equal("machine:a", CoverageOperations.FindId(ids, "a"));
        Assert.Equal("vm:shop", CoverageOperations.FindId(ids, "vm:shop"));
        Assert.Equal(
            "coverage.item-ambiguous",
            Assert.Throws<HoldfastException>(() => CoverageOperations.FindId(ids, "shop")).Code
        );
    }

    [Fact]
    public void A_vault_that_only_jobs_name_is_listed_on_each_node_that_wrote_to_it()
    {
        _world.Job("on-a", "a", "/vault", "run=backup", "paths=/home");
        _world.Job("on-b", "b", "/vault/", "run=backup", "paths=/home");
        _world.Job("far", "a", Far + "/", "run=backup", "paths=/home");
        _world.Runs = job => job with { Info = Info(job.Name, node: job.Node!) };

        var sources = VaultSource.Of([new VaultRecord("far", Far, "/key", null)], _world.Jobs);

        Assert.Equal([Far, "/vault"], sources.Select(source => source.Location));
        Assert.Equal(["far:r1"], sources[0].Runs);
        Assert.Equal(["a", "b"], sources[1].Access.Select(access => access.Node));
    }
}
