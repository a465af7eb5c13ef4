using Holdfast.Agent.Status;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Management.Tests.Feed;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class StatusWatchTests
{
    private int _wholeReadings;
    private string _store = "ok";

    [Fact]
    public async Task At_rest_the_jobs_are_read_only_when_the_rest_of_the_status_has_changed()
    {
        var time = new HurriedClock();
        var feed = new ClusterFeed(store: null!, clock: null!, time);
        var watch = new StatusWatch(
            feed,
            _ => Task.FromResult<Func<StatusScope, Task<ClusterStatus>>>(BuildAsync),
            () => 0,
            time
        );
        await using var lines = watch.FollowAsync(default).GetAsyncEnumerator();
        await ReadChangesAsync(10);
        var settled = _wholeReadings;

        Assert.Empty(await ReadChangesAsync(20));
        Assert.Equal(settled, _wholeReadings);

        _store = "degraded";
        Assert.Equal(["Whole degraded"], await ReadChangesAsync(1));

        async Task<List<string>> ReadChangesAsync(int count)
        {
            List<string> changes = [];
            while (count-- > 0 && await lines.MoveNextAsync())
            {
                if (lines.Current.Status is { } status)
                    changes.Add($"{status.Name} {status.Store}");
            }

            return changes;
        }
    }

    private Task<ClusterStatus> BuildAsync(StatusScope scope)
    {
        _wholeReadings += scope == StatusScope.Whole ? 1 : 0;
        return Task.FromResult(
            new ClusterStatus
            {
                Name = $"{scope}",
                Id = "1",
                Profile = "standard",
                Revision = _wholeReadings,
                AnsweredBy = "a",
                Store = _store,
                Nodes = [],
                Roles = [],
                Warnings = [],
            }
        );
    }

    /// <summary>Every wait ends at once, and moves the clock by its length.</summary>
    private sealed class HurriedClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ticks += dueTime.Ticks;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
