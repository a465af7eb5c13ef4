using Holdfast.Sync.Tests.Simulation;
using Holdfast.Sync.Versions;

namespace Holdfast.Sync.Tests.Endpoints;

[Tier(Tier.Quick), Area(Area.Sync)]
public sealed class BurstClockTests
{
    [Theory]
    [InlineData(0, 5, 10, 10)] // Each pause ends a burst.
    [InlineData(600, 1, 10, 1)] // A long transfer does not.
    [InlineData(0, 1, 170, 3)] // A folder that never rests has one a minute.
    public void Only_idle_time_ends_a_burst(int busySeconds, int idleSeconds, int batches, int bursts)
    {
        using var scheduler = new Scheduler(1);
        var clock = new BurstClock(scheduler.Time);
        var starts = new HashSet<DateTimeOffset>();

        for (var i = 0; i < batches; i++)
        {
            clock.BeginBatch();
            starts.Add(clock.Start);
            scheduler.RunFor(TimeSpan.FromSeconds(busySeconds));
            clock.EndBatch();
            scheduler.RunFor(TimeSpan.FromSeconds(idleSeconds));
        }

        Assert.Equal(bursts, starts.Count);
    }
}
