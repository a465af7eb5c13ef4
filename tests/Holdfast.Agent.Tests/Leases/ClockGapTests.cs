using Holdfast.Hosting;

namespace Holdfast.Agent.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ClockGapTests : IDisposable
{
    private readonly TempDirectory _state = new();
    private readonly Clock _clock = new();

    public void Dispose() => _state.Dispose();

    [Theory]
    [InlineData(0.9, false)]
    [InlineData(-700, false)]
    [InlineData(1.1, true)]
    [InlineData(700, true)]
    public void A_start_after_more_than_a_day_is_a_gap(double days, bool isGap)
    {
        Assert.False(StartAfter(0).IsRecent);

        Assert.Equal(isGap, StartAfter(days).IsRecent);
    }

    [Fact]
    public void A_gap_outlasts_a_restart_and_ends_after_a_day()
    {
        StartAfter(0);
        StartAfter(700);

        Assert.True(StartAfter(0.5).IsRecent);
        Assert.False(StartAfter(0.5).IsRecent);
    }

    [Fact]
    public void A_gap_ends_when_the_clock_is_corrected()
    {
        StartAfter(0);
        var tracker = StartAfter(700);

        _clock.Now -= TimeSpan.FromDays(700);

        Assert.False(tracker.IsRecent);
    }

    [Fact]
    public void A_machine_that_runs_once_a_week_still_empties_its_trash()
    {
        StartAfter(0);

        Assert.Equal([true, false], [StartAfter(7).IsRecent, StartAfter(7).IsRecent]);
    }

    private ClockGapTracker StartAfter(double days)
    {
        _clock.Now += TimeSpan.FromDays(days);
        var tracker = new ClockGapTracker(_state.Path, _clock);
        tracker.Save();
        return tracker;
    }

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
