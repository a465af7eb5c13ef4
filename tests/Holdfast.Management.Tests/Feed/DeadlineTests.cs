using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Link;

namespace Holdfast.Management.Tests.Feed;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class DeadlineTests
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(5);

    [Fact]
    public void An_age_that_passes_a_threshold_is_noticed_within_the_shortest_pause_after_few_evaluations()
    {
        for (var threshold = 1; threshold < 1000; threshold += 7)
        {
            var rule = new AlertRule
            {
                Name = "old",
                Trigger = AlertTrigger.VerificationOld,
                Threshold = threshold,
            };
            var (age, evaluations) = (TimeSpan.Zero, 0);

            for (; age.TotalSeconds < threshold; evaluations++)
                age += AlertDeadline.Pause(SignalsAt(age), later => SignalsAt(age + later), [rule], Shortest);

            Assert.InRange(age.TotalSeconds - threshold, 0, Shortest.TotalSeconds);
            Assert.InRange(evaluations, 1, 14);
        }

        static AlertSignal[] SignalsAt(TimeSpan age) =>
            [
                new()
                {
                    Trigger = AlertTrigger.VerificationOld,
                    Subject = "s",
                    Sentence = "",
                    Because = "",
                    Hint = "",
                    Value = age.TotalSeconds,
                },
            ];
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3600, 1)]
    [InlineData(-3600, 1)]
    public void A_jump_of_the_wall_clock_is_an_input(int seconds, int jumps)
    {
        var system = new StillClock(DateTimeOffset.UnixEpoch.AddYears(57));
        var (clock, agent) = (new AgentClock(system), new AgentInfo("1", "a", "c", "member", ""));
        clock.Observe(agent with { Time = system.Now });
        var before = clock.Jumps;

        system.Now += TimeSpan.FromSeconds(seconds);
        clock.Observe(agent with { Time = system.Now });
        clock.Observe(agent with { Time = system.Now });

        Assert.Equal(jumps, clock.Jumps - before);
    }
}
