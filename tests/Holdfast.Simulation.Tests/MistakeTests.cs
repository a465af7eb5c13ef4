using Holdfast.Simulation.Campaigns;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Mistakes;

namespace Holdfast.Simulation.Tests;

/// <summary>Every rule of the lease protocol is switched off once, and the simulation must notice: else it would prove nothing.</summary>
[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class MistakeTests
{
    private const int MostSeeds = 600;

    /// <summary>Where the search begins for mistakes that take long to notice from seed 1 on. It only saves time: when seeds get other stories, it goes on from there.</summary>
    private static readonly Dictionary<Mistake, int> FirstSeed = new() { [Mistake.LeaseFromReply] = 341, [Mistake.UnstartedIsFree] = 7 };

    public static TheoryData<Mistake> MetByStorms => [.. Enum.GetValues<Mistake>().Where(mistake => mistake != Mistake.None && !FailsafeFaults.All.Contains(mistake) && (mistake == Mistake.SuspendUnnoticed || !DirectedFaults.All.Contains(mistake)))];

    public static TheoryData<Mistake> Directed => [.. DirectedFaults.All];

    [Theory]
    [MemberData(nameof(MetByStorms))]
    [Slow]
    public void A_rule_that_is_not_kept_is_noticed_by_some_storm(Mistake mistake)
    {
        // One after the other: a storm that goes wrong can take a hundred times as long, and one is enough.
        var seeds = Enumerable.Range(FirstSeed.GetValueOrDefault(mistake, 1), MostSeeds);

        Assert.True(seeds.Any(seed => Breaks(() => Storm.Play(seed, mistake))), $"{MostSeeds} storms did not notice {mistake}");
    }

    [Theory]
    [MemberData(nameof(Directed))]
    public void A_rule_that_is_not_kept_is_noticed_by_a_fault_aimed_at_it(Mistake mistake)
    {
        for (var seed = 1; seed <= 20; seed++) DirectedFaults.Play(mistake, seed, made: false);

        Assert.Contains(Enumerable.Range(1, 20), seed => Breaks(() => DirectedFaults.Play(mistake, seed, made: true)));
    }

    [Fact]
    [Slow]
    public void A_campaign_names_a_seed_that_fails_again_with_the_same_trace()
    {
        var result = Campaign.Run(FirstSeed[Mistake.LeaseFromReply], MostSeeds, Mistake.LeaseFromReply);

        var seed = Assert.NotNull(result.FailingSeed);
        Assert.Equal(result.Trace, Assert.Throws<SimulationException>(() => Storm.Play(seed, Mistake.LeaseFromReply)).Message);
    }

    [Fact]
    public void Clocks_within_their_bound_break_nothing_and_clocks_outside_are_seen_to()
    {
        for (var seed = 1; seed <= 10; seed++) DirectedFaults.PlayClockOutsideItsBound(seed, timesTheBound: 1);

        Assert.Contains(Enumerable.Range(1, 10), seed => Breaks(() => DirectedFaults.PlayClockOutsideItsBound(seed, timesTheBound: 50)));
    }

    [Fact]
    public void An_agent_that_starts_while_the_store_is_out_of_reach_is_the_second_killer_of_what_it_finds()
    {
        for (var seed = 1; seed <= 20; seed++) DirectedFaults.PlayLeashHangsUnderANewAgent(seed);
    }

    [Fact]
    public void A_role_is_given_up_also_when_the_leash_made_something_that_its_agent_does_not_know_of()
    {
        for (var seed = 1; seed <= 20; seed++) DirectedFaults.PlayStartThatNobodyWaitsFor(seed);
    }

    [Fact]
    public void What_no_margin_covers_a_machine_that_was_stopped_and_does_not_know_it_is_seen() =>
        Assert.Contains(Enumerable.Range(1, 10), seed => Breaks(() => DirectedFaults.PlayStoppedMachine(seed)));

    private static bool Breaks(Action play)
    {
        try
        {
            play();
            return false;
        }
        catch (SimulationException)
        {
            return true;
        }
    }
}
