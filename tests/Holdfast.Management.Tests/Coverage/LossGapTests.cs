using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;
using Holdfast.Management.Alerts;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;
using Holdfast.Model.Presence;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class LossGapTests
{
    private static readonly DateTimeOffset BaseTime = Now.AddHours(-30);

    private readonly CoverageWorld _world = new();
    private DateTimeOffset _lastBase = BaseTime;

    public LossGapTests()
    {
        string[] keys = ["run=database", "database=orders", "policy=gold", "schedule=every 1d"];
        _world.Policy("gold", TimeSpan.FromMinutes(5));
        _world.Job("base", "a", Far, [.. keys, "data=/var/lib/pg"]);
        _world.Job("log", "a", Far, [.. keys, "type=log", "spool=/var/spool/wal"]);
        _world.Snapshot(
            new()
            {
                Consistency = "application",
                Cluster = "1",
                DatabaseBackup = "full",
            },
            ["/data"],
            hoursAgo: 30,
            host: "orders"
        );
        _world.Runs = job =>
            job with
            {
                Info = Info(job.Name) with { Last = Info(job.Name).Last! with { Started = _lastBase } },
                WalSaved = job.IsWal ? Now : null,
            };
    }

    private CoverageItem Item => Assert.Single(_world.Evaluate().Items, item => item.Kind == ItemKinds.Database);

    [Fact]
    public void A_gap_ends_the_restorable_time_and_starts_one_base_backup()
    {
        Assert.Equal(Now, Item.RestorePoint);
        Expect([], new("orders", BaseTime, Now) { Gap = new(Now.AddMinutes(-1), BaseTime, "It has a gap.") });

        Assert.Equal(BaseTime, Item.RestorePoint);
        Assert.Contains(Item.Gaps, gap => gap.Kind == CoverageGap.RpoMissed);
        Assert.Equal("base", Assert.Single(Item.Gaps, gap => gap.Kind == CoverageGap.LogGap).Job);
        Assert.Equal(["base"], _world.Judge().DueBackups);

        _lastBase = Now;
        Assert.Empty(_world.Judge().DueBackups);
    }

    [Theory]
    [InlineData(JobState.Failed, "log")]
    [InlineData(JobState.Completed, "base")]
    public void A_missed_rpo_leads_to_the_log_job_if_that_has_failed(JobState state, string expected)
    {
        var runs = _world.Runs;
        var info = Info("log") with { Last = Info("log").Last! with { State = state, Reason = "the spool is full" } };
        _world.Runs = job => job.IsWal ? job with { Info = info, WalSaved = Now.AddHours(-1) } : runs(job);

        var gap = Assert.Single(Item.Gaps, gap => gap.Kind == CoverageGap.RpoMissed);

        Assert.Equal((expected, state == JobState.Failed), (gap.Job, gap.IsLogJob));
        Assert.Equal(
            state == JobState.Failed,
            gap.Reason.EndsWith("Job log failed to save its log: the spool is full.")
        );
    }

    [Theory]
    [InlineData("mariadb", true)]
    [InlineData("postgresql", false)]
    public void A_failed_test_restore_of_a_binary_log_starts_one_base_backup(string engine, bool isDue)
    {
        var (runs, figures) = (_world.Runs, ImmutableSortedDictionary<string, long>.Empty.Add("logs", 1));
        var failed = Info("test").Last! with { State = JobState.Failed, Ended = Now.AddMinutes(-1), Figures = figures };
        _world.Job("test", "a", Far, ["run=proof", "host=orders", "schedule=every 7d"]);
        _world.Runs = job =>
            job.Options is DatabaseJob database
                ? runs(job) with
                {
                    Options = database with { Engine = engine },
                }
                : job with
                {
                    LastTest = failed,
                };

        Assert.Equal(isDue ? ["base"] : [], _world.Judge().DueBackups);

        _lastBase = Now;
        Assert.Empty(_world.Judge().DueBackups);
    }

    [Fact]
    public void A_risk_that_the_base_backup_found_is_a_notice()
    {
        var (runs, figures) = (_world.Runs, ImmutableSortedDictionary<string, long>.Empty.Add("replayRisks", 1));
        Assert.DoesNotContain(_world.Evaluate().Notices!, notice => notice.Contains("at risk"));
        var last = Info("base").Last! with { Reason = "shop.visits is a MEMORY table", Figures = figures };
        _world.Runs = job => job.IsWal ? runs(job) : job with { Info = Info("base") with { Last = last } };

        Assert.Contains(_world.Evaluate().Notices!, notice => notice.Contains("shop.visits"));
    }

    [Fact]
    public void A_recovered_database_is_protected_up_to_its_recovered_point_until_the_next_base_backup()
    {
        var facts = new CatalogFacts
        {
            Consistency = "application",
            Cluster = "1",
            DatabaseBackup = "full",
        };
        _world.Snapshot(facts, ["/data"], hoursAgo: 10, host: "orders");
        _world.Forks.Add(new(["host:orders"], Now.AddHours(-20)) { At = Now.AddHours(-2) });

        Assert.Equal(Now.AddHours(-20), Assert.Single(Item.Copies).Time);
        Assert.Contains(Item.Gaps, gap => gap.Kind == CoverageGap.LogGap);

        _world.Snapshot(facts, ["/data"], hoursAgo: 1, host: "orders");
        Assert.Equal(Now, Assert.Single(Item.Copies).Time);
        Assert.DoesNotContain(Item.Gaps, gap => gap.Kind == CoverageGap.LogGap);
    }

    [Fact]
    public void A_paused_job_is_not_started()
    {
        var runs = _world.Runs;
        _world.Runs = job => runs(job) with { Info = runs(job).Info! with { Status = JobStatus.Paused } };
        Expect([], new("orders", BaseTime, Now) { Gap = new(Now, BaseTime, "It has a gap.") });

        Assert.Empty(_world.Judge().DueBackups);
    }

    [Fact]
    public void The_alert_of_a_missing_point_closes_as_accepted_and_not_as_resolved()
    {
        var point = new ExpectedPoint("1a2b3c4d", BaseTime, new("orders", [], [], [])).Vanished(Now);
        Expect([point]);
        var signal = Assert.Single(CoverageSignals.Of(_world.Evaluate(), new HashSet<string>(), true), one =>
            one.Subject.EndsWith(CoverageGap.PointMissing, StringComparison.Ordinal)
        );
        Assert.Equal("holdfast vault accept-loss far", Assert.Single(Item.Gaps).Command);

        Assert.Equal(AlertOutcome.Accepted, OutcomeWith(point.Accepted(Now)));
        Assert.Null(OutcomeWith(point.Seen()));

        AlertOutcome? OutcomeWith(ExpectedPoint next)
        {
            Expect([next]);
            var result = _world.Judge();
            return CoverageSignals.OutcomeOf(signal, result.Report, result.AcceptedLosses);
        }
    }

    private void Expect(ExpectedPoint[] points, ExpectedLog? log = null) =>
        _world.Vaults[0] = _world.Vaults[0] with { Expected = new("id", points, log is null ? [] : [log], []) };
}
