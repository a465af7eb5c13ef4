using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Voting;

namespace Holdfast.Simulation.Tests;

[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class VoterStormTests
{
    private static IEnumerable<int> Seeds => Enumerable.Range(1, Tier.IsLong ? 300 : 8);

    [Fact]
    public void No_change_of_voters_costs_the_quorum_and_the_voters_settle()
    {
        var storms = Seeds.Select(seed => VoterStorm.Play(seed)).Select(one => (one.Evictions, one.Removals)).ToList();

        Assert.NotEqual(0, storms.Sum(storm => storm.Evictions));
        Assert.NotEqual(0, storms.Sum(storm => storm.Removals));
    }

    [Fact]
    public void Simultaneous_evictions_leave_a_voter() =>
        Assert.All(Seeds.Take(30), seed => Assert.InRange(VoterStorm.EvictAllAtOnce(seed), 1, 2));

    [Fact]
    public void Judged_by_leases_alone_a_removal_costs_the_quorum()
    {
        var broken = Assert.Throws<SimulationException>(() =>
        {
            for (var seed = 1; seed <= 100; seed++)
                VoterStorm.Play(seed, hidesFailures: true);
        });

        Assert.Contains("The quorum is lost because", broken.Message, StringComparison.Ordinal);
    }
}
