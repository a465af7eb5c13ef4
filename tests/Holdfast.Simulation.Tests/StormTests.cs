using Holdfast.Simulation.Campaigns;

namespace Holdfast.Simulation.Tests;

/// <summary>A slice of the campaign, other seeds than the named ones; <c>./simulate</c> plays as many as you like.</summary>
[Tier(Tier.Quick), Area(Area.SimulationStorms)]
public sealed class StormTests
{
    private static readonly long Slice = Tier.Rounds(inGate: 200, inArea: 20_000);

    [Fact]
    public void No_invariant_breaks_and_everything_that_matters_was_met()
    {
        var result = Campaign.Run(1, Slice);

        Assert.True(result.FailingSeed is null, result.Trace);
        Assert.Equal(Slice, result.Tally.Seeds);
        Assert.True(result.Tally.VirtualHours >= Slice / 6.0);
        Assert.True(result.Tally.Faults.Values.Sum() >= Slice * 20);
        Assert.Equal(Enum.GetValues<Fault>(), result.Tally.Faults.Keys);
        Assert.All([result.Tally.Takeovers, result.Tally.Expiries, result.Tally.Resumptions, result.Tally.LostAcknowledgements, result.Tally.Incarnations], met => Assert.True(met > Slice / 2));
    }

    [Theory]
    [InlineData(17)]
    [InlineData(2_001_954)] // An operator's order loses against another one and is tried again after a while that is drawn.
    public void The_same_seed_plays_the_same(long seed)
    {
        var (first, again) = (Storm.Play(seed), Storm.Play(seed));

        Assert.Equal((first.Steps, first.VirtualHours, first.Takeovers), (again.Steps, again.VirtualHours, again.Takeovers));
    }
}
