using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class LedgerClockTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly Dictionary<string, JobSchedule> Schedules = new()
    {
        ["cron"] = new JobSchedule.Cron(CronExpression.Parse("0 * * * *"), TimeZoneInfo.Utc),
        ["every"] = new JobSchedule.Every(Hour, FromEnd: false),
        ["after"] = new JobSchedule.Every(Hour, FromEnd: true),
    };

    public static TheoryData<string, int> Steps
    {
        get
        {
            TheoryData<string, int> steps = [];
            foreach (var schedule in Schedules.Keys)
            {
                foreach (var hours in (int[])[3, -3, 365 * 24, -365 * 24])
                    steps.Add(schedule, hours);
            }

            return steps;
        }
    }

    [Theory]
    [MemberData(nameof(Steps))]
    public void A_job_keeps_running_while_the_clock_is_wrong_and_after_it_is_corrected(string schedule, int hours)
    {
        var job = new JobSpec
        {
            Name = new("hourly"),
            Kind = "command",
            Schedule = Schedules[schedule],
        };
        var ledger = JobLedger.New(job.Name, Noon);
        var elapsed = TimeSpan.Zero;

        foreach (var error in (int[])[0, hours, 0])
        {
            var runs = 0;
            for (var minute = 0; minute < 4 * 60; minute += 5, elapsed += TimeSpan.FromMinutes(5))
                runs += Advance(job, ref ledger, Noon + elapsed + (Hour * error));
            Assert.InRange(runs, 3, 5);
        }
    }

    [Fact]
    public void A_retry_that_a_wrong_clock_put_off_is_due_at_once()
    {
        var retry = new JobRun
        {
            Id = "r",
            Due = Noon,
            State = JobState.Waiting,
            Reason = "",
            NotBefore = Noon.AddYears(1),
        };
        var ledger = JobLedger.New(new("hourly"), Noon) with { Runs = [retry] };

        Assert.Equal(Noon, Changed(ledger.Rewind(Noon)).Open!.NotBefore);
        Assert.Null((ledger with { Runs = [retry with { NotBefore = Noon + Hour }] }).FindTimeAhead(Noon));
    }

    /// <summary>Carries out decisions until the job waits, and returns the number of runs.</summary>
    private static int Advance(JobSpec job, ref JobLedger ledger, DateTimeOffset now)
    {
        for (var runs = 0; ; )
        {
            switch (JobPlanner.Decide(job, ledger, null, now, JobSurroundings.None))
            {
                case JobDecision.Rewind:
                    ledger = Changed(ledger.Rewind(now));
                    break;
                case JobDecision.Pass pass:
                    ledger = Changed(ledger.Pass(pass.Rows, pass.Handled));
                    break;
                case JobDecision.Start start:
                    var attempt = new RunAttempt(new Epoch(1, 1), 0, new("a"), Guid.NewGuid().ToString());
                    ledger = Changed(ledger.Begin(start.Run, start.Due, attempt, now, start.Reason));
                    var result = new JobResult { Completed = true, Reason = "done" };
                    ledger = Changed(ledger.Finish(start.Run, ledger.Open!.Attempt!, result, RetryPolicy.Usual, now));
                    runs++;
                    break;
                default:
                    return runs;
            }
        }
    }

    private static JobLedger Changed(LedgerVerdict verdict) => Assert.IsType<LedgerVerdict.Changed>(verdict).Next;
}
