using Holdfast.Contracts.Client;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class PollPaceTests
{
    [Theory]
    [InlineData(5, 250)]
    [InlineData(200, 800)]
    [InlineData(30_000, 2000)]
    public void A_slow_answer_lengthens_the_pause_up_to_a_limit(int duration, int pause) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(pause),
            PollPace.After(TimeSpan.FromMilliseconds(duration), TimeSpan.FromMilliseconds(250))
        );
}
