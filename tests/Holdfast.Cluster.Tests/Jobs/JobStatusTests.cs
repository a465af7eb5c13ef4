using System.Collections.Immutable;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class JobStatusTests
{
    private const string Run = "run";
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobLedger Empty = JobLedger.New(new RoleName("nightly"), Noon);
    private static readonly JobSpec Hourly = new()
    {
        Name = new RoleName("nightly"),
        Kind = "command",
        Schedule = new JobSchedule.Every(TimeSpan.FromHours(1)),
    };

    [Fact]
    public void A_healthy_wait_is_scheduled_idle_or_queued()
    {
        var night = Hourly with { Hours = new([TimeWindow.Parse("22:00-06:00")], [], TimeZoneInfo.Utc) };
        var full = new JobSurroundings { Caps = [new CapUse("vault", 1, [new RoleName("other")])] };

        Assert.Equal(JobStatus.Scheduled, StatusOf(Hourly, Empty));
        Assert.Equal(JobStatus.Scheduled, StatusOf(night, Empty));
        Assert.Equal(JobStatus.Idle, StatusOf(Hourly with { Schedule = new JobSchedule.OnDemand() }, Empty));
        Assert.Equal(JobStatus.Queued, StatusOf(night, Next(Empty.Ask(Run))));
        Assert.Equal(JobStatus.Queued, StatusOf(Hourly, Next(Empty.Await(Run, Noon, "full")), full));
    }

    [Fact]
    public void A_job_that_cannot_start_is_blocked_unless_a_user_asked_for_that()
    {
        var paused = Next(Empty.Keep(new JobHold(Noon, null)));

        Assert.Equal(JobStatus.Blocked, StatusOf(Hourly, Empty, new() { Stopped = "the scheduler is stopped" }));
        Assert.Equal(JobStatus.Blocked, StatusOf(Hourly, Empty, new() { Obstacle = new("no disk", true) }));
        Assert.Equal(JobStatus.Blocked, JobStatusRules.WithoutOwner(Empty, isDisabled: false));
        Assert.Equal(JobStatus.Disabled, JobStatusRules.WithoutOwner(Empty, isDisabled: true));
        Assert.Equal(JobStatus.Paused, JobStatusRules.WithoutOwner(paused, isDisabled: false));
        Assert.Equal(JobStatus.Paused, StatusOf(Hourly, paused));
    }

    [Fact]
    public void A_failed_attempt_is_retrying_and_a_cancelled_run_is_cancelled()
    {
        var running = Begin(Empty, Noon);
        var failed = Finish(running, Noon.AddSeconds(1), completed: false);
        var cancelled = Next(Next(failed.Cancel()).EndCancelled(Run, Noon.AddSeconds(50))).Runs[0];

        Assert.Equal(JobStatus.Running, StatusOf(Hourly, running));
        Assert.Equal((JobStatus.Retrying, RunStatus.Retrying), (StatusOf(Hourly, failed), StatusOf(failed.Runs[0])));
        Assert.Equal((JobState.Skipped, RunStatus.Cancelled), (cancelled.State, StatusOf(cancelled)));
        Assert.Equal(TimeSpan.FromSeconds(1), DurationOf(cancelled));
    }

    [Fact]
    public void The_duration_excludes_retry_delays()
    {
        var (ledger, now) = (Empty, Noon);
        for (var failures = 0; failures < 3; failures++)
        {
            ledger = Finish(Begin(ledger, now), now.AddMilliseconds(10), completed: false);
            now = ledger.Runs[0].NotBefore!.Value;
        }

        var run = Finish(Begin(ledger, now), now.AddMilliseconds(581), completed: true).Runs[0];

        Assert.Equal(TimeSpan.FromMilliseconds(611), DurationOf(run));
        Assert.Equal(7 * 60_000, Assert.Single(run.Figures).Value);
    }

    [Fact]
    public void The_duration_excludes_pauses()
    {
        var running = Begin(Empty, Noon);
        var paused = Next(
            running.Interrupt(Run, running.Open!.Attempt!, JobState.Paused, "paused", Noon.AddSeconds(2))
        );

        var run = Finish(Begin(paused, Noon.AddHours(8)), Noon.AddHours(8).AddSeconds(3), completed: true).Runs[0];

        Assert.Equal(TimeSpan.FromSeconds(5), DurationOf(run));
    }

    [Fact]
    public void A_retried_run_of_the_first_release_has_the_duration_of_its_last_attempt()
    {
        var figures = ImmutableSortedDictionary<string, long>.Empty;

        Assert.Null(RunFigures.DurationOf(Noon, Noon.AddMinutes(7), 3, figures));
        Assert.Equal(
            TimeSpan.FromMilliseconds(611),
            RunFigures.DurationOf(Noon, Noon.AddMinutes(7), 3, figures.Add("milliseconds", 611))
        );
    }

    private static JobStatus StatusOf(JobSpec job, JobLedger ledger, JobSurroundings? around = null)
    {
        around ??= JobSurroundings.None;
        var working = ledger.Open is { State: JobState.Running } ? Run : null;
        return JobStatusRules.Of(
            job,
            ledger,
            around,
            JobPlanner.Decide(job, ledger, working, Noon.AddSeconds(5), around)
        );
    }

    private static RunStatus StatusOf(JobRun run) =>
        RunFigures.StatusOf(run.State, run.Attempt?.Number ?? 0, run.Figures);

    private static TimeSpan? DurationOf(JobRun run) =>
        RunFigures.DurationOf(run.Started, run.Ended, run.Retried, run.Figures);

    private static JobLedger Begin(JobLedger ledger, DateTimeOffset now) =>
        Next(ledger.Begin(Run, Noon, new(new Epoch(1, 1), 0, new NodeName("a"), $"{now:O}"), now, "it is due"));

    private static JobLedger Finish(JobLedger ledger, DateTimeOffset now, bool completed) =>
        Next(
            ledger.Finish(
                Run,
                ledger.Open!.Attempt!,
                new() { Completed = completed, Reason = "ended" },
                RetryPolicy.Usual,
                now
            )
        );

    private static JobLedger Next(LedgerVerdict verdict) => Assert.IsType<LedgerVerdict.Changed>(verdict).Next;
}
