using Holdfast.Simulation.Engine;
using Holdfast.Simulation.ReplicatedDisks;

namespace Holdfast.Simulation.Tests;

[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class DiskStormTests
{
    public static TheoryData<DiskMistake> Mistakes => [.. Enum.GetValues<DiskMistake>().Skip(1)];

    [Fact]
    public void No_acknowledged_write_is_lost_and_the_disk_recovers_under_random_faults() =>
        Assert.All(Enumerable.Range(1, Tier.IsLong ? 50_000 : 500), seed => DiskStorm.Play(seed));

    [Fact]
    public void A_seed_replays_identically() => Assert.Equal(DiskStorm.Play(7), DiskStorm.Play(7));

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void Breaking_a_rule_violates_an_invariant(DiskMistake mistake) =>
        Assert.Contains(Enumerable.Range(1, 5_000), seed =>
            Record.Exception(() => DiskStorm.Play(seed, mistake)) is SimulationException
        );
}
