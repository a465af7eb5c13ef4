using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Rewinds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RewindPlannerTests
{
    private const string Data = "/srv/shop/data";
    private const string Role = """
        roles:
          shop:
            resources:
              disk: { type: disk, device: /dev/sdb, target: /srv/shop }
              server: { type: process, command: [mariadbd], depends-on: [disk] }
              report: { type: process, command: [report], desired: offline }
        """;

    private static readonly string Base = string.Concat(Enumerable.Repeat("0a1b2c3d", 8));
    private static readonly StandaloneJob Backup = JobOf("base", "sales", "shop");
    private static readonly StandaloneJob Log = JobOf(
        "log",
        "sales",
        "shop",
        $"type: log\nengine: mariadb\ndata: {Data}"
    );

    private static readonly Dictionary<string, Func<RewindFacts, RewindFacts>> Obstacles = new()
    {
        ["needs record format 5"] = facts => facts with { Cluster = facts.Cluster with { RecordFormat = 4 } },
        ["is in the future"] = facts => facts with { Now = At(9) },
        ["No job saves the binary log"] = facts => facts with { LogJob = null },
        ["Job log is paused"] = facts => facts with { LogJob = Log with { Status = JobStatus.Paused } },
        ["mount point or a symbolic link"] = facts => facts with { Place = new(5000, IsMovable: false) },
        ["is a mount point"] = facts =>
            facts with
            {
                Place = null,
                Cluster = facts.Cluster with { Volumes = [new("shop", "disk", "/dev/sdb", Data)] },
            },
        ["The restore needs"] = facts => facts with { Place = new(999, IsMovable: true) },
        ["files outside /srv/shop/data: /fast"] = facts =>
            facts with
            {
                Restore = facts.Restore! with { OutsideDirectories = ["/fast"] },
            },
        ["spool is inside"] = facts =>
            facts with
            {
                Database = facts.Database with
                {
                    Logs = [JobOf("wal", "sales", "shop", $"type: log\nspool: {Data}/spool")],
                },
            },
        ["has a gap"] = facts => facts with { Restore = null, Refusal = "The log has a gap." },
        ["nothing to undo"] = facts => facts with { Shortfall = "The log ends.", SavedUntil = At(11) },
        ["recovered after its base backup"] = facts =>
            facts with
            {
                Shortfall = "The log ends.",
                Recoveries = [At(12)],
            },
        ["Choose an earlier time, or one after 2026-05-01 00:11:01Z"] = facts =>
            facts with
            {
                Recoveries = [At(9)],
                BaseTimes = [At(0), At(11), At(15)],
            },
        ["unfinished rewind"] = facts => facts with { Jobs = [RewindOrder.Of(RewindPlanner.Plan(facts)).Restore.Name] },
        ["has no server"] = facts =>
            facts with
            {
                Role = facts.Role with { Resources = [.. facts.Role.Resources.Where(one => one.Type == "disk")] },
            },
    };

    public static TheoryData<string> Reasons => [.. Obstacles.Keys];

    [Fact]
    public void The_server_stops_only_after_the_restore_and_the_fork_is_recorded_before_it_starts()
    {
        var plan = RewindPlanner.Plan(Facts());

        var order = RewindOrder.Of(plan);
        Assert.Equal(
            ["save", "restore", "stop", "swap", "fork", "start", "check", "finish", "protect", "protect-log", "report"],
            new RewindSteps(plan).All().Select(step => step.Id)
        );
        Assert.Equal(["server"], order.Services);
        Assert.Contains($"kept as {order.Aside}.", Assert.Single(plan.Overwrites));
        Assert.Equal(new PlannedPoint(Data, Base, At(10), null), order.Restore.Point);
        var job = Assert.IsType<RestoreJob>(StartRules.OptionsOf(ClusterRoles.Parse(order.Restore.Yaml)));
        Assert.Equal((order.Restored, Data, true), (job.Target, job.FinalPath, job.Database!.ReplaceSource));
    }

    [Theory]
    [MemberData(nameof(Reasons))]
    public void An_obstacle_blocks_the_plan_with_its_reason(string reason) =>
        Assert.Contains(reason, Assert.Single(RewindPlanner.Plan(Obstacles[reason](Facts())).Blockers));

    [Fact]
    public void A_log_that_is_not_saved_yet_is_a_warning_and_saving_it_does_not_change_the_fingerprint()
    {
        var plan = RewindPlanner.Plan(Facts() with { Shortfall = "The log ends.", SavedUntil = At(9) });

        Assert.Contains(plan.Warnings, warning => warning.StartsWith("The log ends.", StringComparison.Ordinal));
        Assert.Equal(RewindPlanner.Plan(Facts()).Fingerprint, plan.Fingerprint);
    }

    [Fact]
    public void A_second_rewind_to_the_same_time_keeps_the_directory_under_another_name()
    {
        var first = Facts();
        RecoveryFork fork = new(["host:sales"], At(10)) { At = At(15) };
        var second = first with { Cluster = first.Cluster with { Forks = [fork] }, Recoveries = [fork.At] };

        Assert.NotEqual(
            RewindOrder.Of(RewindPlanner.Plan(first)).Aside,
            RewindOrder.Of(RewindPlanner.Plan(second)).Aside
        );
    }

    [Fact]
    public void A_name_is_a_role_or_a_database_and_must_mean_only_one()
    {
        StandaloneJob[] jobs =
        [
            Backup,
            Log,
            JobOf("a", "stock", "shop"),
            JobOf("b", "wiki", "web"),
            JobOf("c", "local", null),
        ];

        Assert.Equal([Log], RoleDatabase.Find(jobs, "sales")!.Logs);
        Assert.Equal("wiki", RoleDatabase.Find(jobs, "web")!.Name);
        Assert.Null(RoleDatabase.Find(jobs, "other"));
        Assert.Equal(
            "database.ambiguous",
            Assert.Throws<HoldfastException>(() => RoleDatabase.Find(jobs, "shop")).Code
        );
        Assert.Equal(
            "database.not-in-role",
            Assert.Throws<HoldfastException>(() => RoleDatabase.Find(jobs, "local")).Code
        );
    }

    [Fact]
    public void A_restore_that_reports_another_point_than_the_plan_fails()
    {
        var planned = new PlannedPoint(Data, Base, At(10), 2);
        var reached = new ReachedPoint(Base, At(10), At(10)) { Timeline = 2 };
        ReachedPoint[] others =
        [
            reached with
            {
                Base = new string('f', 64),
            },
            reached with
            {
                Timeline = 1,
            },
            reached with
            {
                LastCommit = At(10).AddMilliseconds(1),
            },
            reached with
            {
                LogUntil = At(10).AddMilliseconds(-1),
            },
        ];

        Assert.Contains("00:10:00Z", planned.Require(Reported(reached)));
        Assert.All(others, other =>
            Assert.Equal(
                "database.point-differs",
                Assert.Throws<HoldfastException>(() => planned.Require(Reported(other))).Code
            )
        );

        static ReachedPoint Reported(ReachedPoint point) => ReachedPoint.Of(point.ToFigures().ToDictionary())!;
    }

    private static DateTimeOffset At(int minute) => new(2026, 5, 1, 0, minute, 0, TimeSpan.Zero);

    private static StandaloneJob JobOf(
        string name,
        string database,
        string? role,
        string keys = $"engine: mariadb\ndata: {Data}"
    )
    {
        var yaml =
            $"kind: Job\nname: {name}\nrun: database\nvault: /vault\npassword-file: /key\ndatabase: {database}\n{keys}";
        return new(name, (DatabaseJob)StartRules.OptionsOf(ClusterRoles.Parse(yaml))!, role, JobStatus.Idle);
    }

    private static RewindFacts Facts()
    {
        var backup = new DatabaseSnapshot(
            new Snapshot
            {
                Id = Base,
                Time = At(0),
                Tree = default,
            },
            new()
            {
                Engine = "mariadb",
                Id = "sales",
                Name = "sales",
                Type = DatabaseBackupType.Full,
            }
        );
        return new(
            new ClusterLayout("office", "c1", [], []) { RecordFormat = RecoveryFork.SinceFormat },
            new("sales", "shop", [Backup], [Log]),
            ClusterRoles.Parse(Role),
            new("shop", "a", "1", PlacementPhase.Assigned, "online", "", DesiredState.Online, "", []),
            At(10),
            At(20)
        )
        {
            LogJob = Log,
            Place = new(1000, IsMovable: true),
            Restore = new("/nonexistent", backup, RecoveryTarget.Latest, [], new Dictionary<string, string>(), 1000),
        };
    }
}
