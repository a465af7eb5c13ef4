using Holdfast.Management.Api;
using Holdfast.Management.Tests.Feed;

namespace Holdfast.Management.Tests.Api;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RateLimitsTests
{
    [Fact]
    public void Each_caller_gets_a_burst_of_four_seconds_and_then_the_rate()
    {
        var time = new ManualClock();
        var limits = new RateLimits(() => 0, time);

        Assert.Equal((12, 12), (Drain("ann", 3), Drain("bob", 3)));
        time.Elapsed += TimeSpan.FromSeconds(1);
        Assert.Equal(3, Drain("ann", 3));
        time.Elapsed += TimeSpan.FromMinutes(1);
        Assert.Equal(12, Drain("ann", 3));
        Assert.Equal(20, Drain("ann", 5));

        int Drain(string caller, int rate) => Enumerable.Range(0, 100).Count(_ => limits.TryTake(caller, rate));
    }
}
