using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;
using static Holdfast.Workers.Tests.Jobs.SampleSnapshots;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class UndoAndClockTests
{
    private static readonly RetentionClaim LastOne = OfFiles("gold", "last=1");
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData("policy=gold", 7)]
    [InlineData("policy=gold delay=30d", 30)]
    [InlineData("policy=gold delay=0s", 0)]
    [InlineData("", 0)]
    public void A_policys_job_has_seven_days_to_undo_and_its_preview_says_so(string keys, int days)
    {
        var job = JobOf(LastOne, keys);
        Snapshot[] all = [Files(1), Files(2)];

        var plan = Plan(job, all);

        Assert.Equal(days == 0 ? null : TimeOf(Today + days), plan.DeleteAfter);
        var report = RetentionReports.OfRun(Read(job, all), plan, RetentionReports.JobOf(job));
        Assert.Equal(days * Day.TotalSeconds, report.UndoSeconds);
    }

    [Theory]
    [InlineData(true, "policy=gold", "files-1 files-2")]
    [InlineData(true, "policy=gold zone=America/Los_Angeles", "files-1")]
    [InlineData(true, "policy=gold delay=12h", "files-1")]
    [InlineData(false, "policy=gold", "files-1")]
    [InlineData(false, "empty-trash=on", "files-1 files-2 files-3")]
    public void A_scheduled_prune_empties_the_trash_on_the_day_of_the_deadline(
        bool isScheduled,
        string keys,
        string ids
    )
    {
        var job = JobOf(LastOne, keys) with { Run = isScheduled ? JobRun.IdOf(TimeOf(Today)) : "manual" };
        var held = Files(4) with { Tags = [ReservedTags.Hold] };

        var plan = Plan(job, [InTrash(Files(1), -1), InTrash(Files(2), 23), InTrash(Files(3), 24), InTrash(held, -1)]);

        Assert.Equal(ids, IdsOf(plan.Purge));
    }

    [Fact]
    public void After_a_gap_in_the_clock_the_rules_apply_and_the_trash_stays()
    {
        var job = JobOf(LastOne, "policy=gold") with { KeepsTrash = true };

        var plan = Plan(job, [InTrash(Files(1), -1000), Files(2), Files(3)]);

        Assert.Equal(("files-2", ""), (IdsOf(plan.Forget), IdsOf(plan.Purge)));
    }

    [Theory]
    [InlineData("within=3d", 0, "files-1 files-2")]
    [InlineData("within-daily=3d", 0, "files-1 files-2")]
    [InlineData("within=9d", 7, "files-1 files-2")]
    [InlineData("within=30d", 1, "")]
    public void A_span_counts_a_long_gap_as_a_day_or_one_interval(string keep, int interval, string expired)
    {
        var job = JobOf(OfFiles("gold", keep) with { Interval = interval * Day }, "policy=gold");

        Assert.Equal(expired, IdsOf(Plan(job, [Files(1), Files(2), Files(3), Files(4), Files(99)]).Forget));
    }

    [Fact]
    public void The_gaps_that_a_weekly_rule_leaves_count_in_full()
    {
        var job = JobOf(OfFiles("gold", "within-weekly=15d") with { Interval = Day }, "policy=gold");

        var plan = Plan(job, [Files(1), Files(8), Files(15), Files(22), Files(29)]);

        Assert.Equal("files-1 files-8", IdsOf(plan.Forget));
    }

    [Fact]
    public void A_long_gap_takes_nothing_from_the_recovery_window_of_a_database()
    {
        var claim = OfDatabase("gold", "within=5d") with { HasLogs = true, Interval = Day };
        Snapshot[] all = [Base(1, "gold"), Log(1), Base(2, "gold"), Log(2), Base(3, "gold"), Log(3), Base(99, "gold")];

        Assert.Empty(Plan(JobOf(claim, "policy=gold"), all).Forget);
    }

    [Theory]
    [InlineData("remove-after=7d", "files-1")]
    [InlineData("remove-after=7d ignore-policies=on", "files-1 files-2")]
    public void Rules_from_the_console_spare_what_a_policy_keeps(string keys, string expired)
    {
        var job = JobOf(LastOne, keys) with { Job = "forget", Claims = [OfFiles("gold", "last=2")] };

        Assert.Equal(expired, IdsOf(Plan(job, [Files(1), Files(2), Files(3)]).Forget));
    }

    private static WorkerAssignment JobOf(RetentionClaim claim, string keys) =>
        ContextOf([claim]) with
        {
            Job = claim.PruneJob!,
            Properties = $"run=prune vault=/vault password-file=/password {keys}"
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(key => key.Split('='))
                .ToImmutableSortedDictionary(key => key[0], key => PropertyValue.Of(key[1]))
                .Add("keep", PropertyValue.Of(claim.Keep)),
        };

    private static Snapshot InTrash(Snapshot snapshot, int hours) =>
        snapshot with
        {
            Tags = [.. snapshot.Tags, ReservedTags.DeleteAfter(TimeOf(Today).AddHours(hours))],
        };

    private static VaultRetention Read(WorkerAssignment job, Snapshot[] all) =>
        new(all, job, job.Due, TimeZoneInfo.Utc);

    private static ForgetPlan Plan(WorkerAssignment job, Snapshot[] all) =>
        Read(job, all).Plan(RetentionReports.JobOf(job));

    private static string IdsOf(IEnumerable<Snapshot> snapshots) =>
        string.Join(' ', snapshots.OrderBy(snapshot => snapshot.Time).Select(snapshot => snapshot.Id));
}
