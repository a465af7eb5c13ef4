using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;

namespace Holdfast.Fleet.Tests;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class ArrivalRetentionTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly FleetJob Daily = FleetServerTest.Job("every 1d", ("daily", "2"));

    [Fact]
    public void Each_period_keeps_its_first_arrival_however_many_follow() =>
        Assert.Equal([1, 2, 2.9], Kept(Daily, 100, At(0), At(1), At(1.5), At(2), At(2.7), At(2.8), At(2.9)));

    [Fact]
    public void Everything_is_kept_for_the_minimum_period() =>
        Assert.Equal([1, 2, 3], Kept(Daily, 7.5, At(0), At(1), At(2), At(3)));

    [Fact]
    public void Incomplete_backups_do_not_displace_completed_ones() =>
        Assert.Equal(
            [0, 2, 3],
            Kept(
                Daily,
                100,
                [At(0), .. Enumerable.Range(1, 3).Select(day => At(day) with { State = FleetRunState.Incomplete })]
            )
        );

    [Fact]
    public void A_span_ends_at_the_newest_arrival() =>
        Assert.Equal([3.5, 4, 5], Kept(Within("2d"), 100, At(2), At(2.5), At(3.5), At(4), At(5)));

    [Fact]
    public void A_span_counts_a_long_gap_as_one_day() =>
        Assert.Equal([1, 2, 730], Kept(Within("2d12h"), 800, At(0), At(1), At(2), At(730)));

    [Theory]
    [InlineData(null, 6.9, false)]
    [InlineData(null, 7, true)]
    [InlineData("0s", 0.5, true)]
    [InlineData("6h", 0.7, false)]
    public void The_undo_period_counts_from_expiry(string? delay, double today, bool isDue)
    {
        var job = ScheduledJob.Read(Daily with { Retention = Daily.Retention with { Delay = delay } });

        Assert.Equal(isDue, ArrivalRetention.IsDue(At(-100), [job], Start.AddDays(0.5), Start.AddDays(today)));
    }

    [Fact]
    public void A_snapshot_whose_job_is_gone_is_unmanaged()
    {
        Assert.False(ArrivalRetention.IsUnmanaged(At(0), [ScheduledJob.Read(Daily)]));
        Assert.True(ArrivalRetention.IsUnmanaged(At(0), [ScheduledJob.Read(Daily with { Name = "another" })]));
    }

    [Fact]
    public void Nothing_expires_without_rules_or_without_an_active_job()
    {
        FleetJob[] jobs = [FleetServerTest.Job(), Daily with { Suspended = true }, Daily with { Name = "another" }];

        Assert.All(jobs, job => Assert.Equal([0, 1, 2], Kept(job, 100, At(0), At(1), At(2))));
    }

    [Fact]
    public void Unreported_snapshots_stay_while_a_base_backup_of_a_database_may_need_them()
    {
        Arrival Log(double day) => At(day) with { Run = null, State = null };

        var kept = Kept(
            Daily with
            {
                Kind = "database",
            },
            100,
            At(0),
            Log(0.5),
            At(1),
            Log(1.2),
            Log(1.4),
            At(2),
            Log(2.5)
        );

        Assert.Equal([1, 1.2, 1.4, 2, 2.5], kept);
    }

    [Fact]
    public void A_database_keeps_the_base_backup_before_its_window_and_the_WAL_since()
    {
        var files = FleetServerTest.Job("every 7d", ("within", "10d"));
        Arrival[] arrivals = [At(0), At(7), At(8) with { Run = null, State = null }, At(14), At(21)];

        Assert.Equal([7, 8, 14, 21], Kept(files with { Kind = "database" }, 100, arrivals));
        Assert.Equal([14, 21], Kept(files, 100, At(0), At(7), At(14), At(21)));
    }

    private static FleetJob Within(string span) => FleetServerTest.Job("every 1d", ("within", span));

    private static Arrival At(double day) =>
        new($"{day}", Start.AddDays(day), new("run", "files", Start.AddDays(day), false), FleetRunState.Completed);

    private static double[] Kept(FleetJob job, double today, params Arrival[] arrivals)
    {
        var expired = ArrivalRetention.Expired(
            arrivals,
            [ScheduledJob.Read(job)],
            TimeSpan.FromDays(7),
            Start.AddDays(today)
        );
        return [.. arrivals.Except(expired).Select(arrival => Math.Round((arrival.Time - Start).TotalDays, 1))];
    }
}
