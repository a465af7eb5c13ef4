using Holdfast.Workers.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Jobs)]
public sealed class ProgressRateTests
{
    [Fact]
    public void A_program_that_only_counts_bytes_has_a_rate_and_an_end()
    {
        var time = new FakeTimeProvider();
        var rate = new ProgressRate(time);

        Assert.Null(rate.Of(100, 1100, "one").BytesPerSecond);
        time.Advance(TimeSpan.FromSeconds(10));
        var later = rate.Of(600, 1100, "one");
        time.Advance(TimeSpan.FromSeconds(10));
        var next = rate.Of(0, 500, "two"); // It has begun with another.
        time.Advance(TimeSpan.FromSeconds(10));
        var unknown = rate.Of(200, null, "two");

        Assert.Equal((50, 10), (later.BytesPerSecond, later.SecondsLeft));
        Assert.Null(next.BytesPerSecond);
        Assert.Equal((20, null), (unknown.BytesPerSecond, unknown.SecondsLeft));
    }
}
