using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Volumes;

namespace Holdfast.Simulation.Tests;

[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class VolumeStormTests
{
    private static IEnumerable<int> Seeds => Enumerable.Range(1, Tier.IsLong ? 200 : 6);

    [Fact]
    public void A_stall_restarts_nothing_and_no_late_write_follows_the_next_owners_start() =>
        Assert.NotEqual(0, Seeds.Sum(seed => VolumeStorm.Play(seed, awaitsFence: true).RefusedWrites));

    [Fact]
    public void Without_the_wait_for_the_fence_a_late_write_is_accepted()
    {
        var broken = Assert.Throws<SimulationException>(() =>
        {
            for (var seed = 1; seed <= 100; seed++)
                VolumeStorm.Play(seed, awaitsFence: false);
        });

        Assert.Contains("accepts a write", broken.Message, StringComparison.Ordinal);
    }
}
