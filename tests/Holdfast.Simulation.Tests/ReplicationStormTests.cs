using Holdfast.Cluster.Replication;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Replication;

namespace Holdfast.Simulation.Tests;

[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class ReplicationStormTests
{
    private const int SearchLimit = 3_000;
    private static readonly int Seeds = Tier.IsLong ? 10_000 : 150;

    public static TheoryData<string> Mistakes =>
        [.. Enum.GetNames<ReplicationMistake>().Where(name => name != nameof(ReplicationMistake.None))];

    [Fact]
    public void No_commit_is_lost_and_the_database_recovers_under_random_faults()
    {
        var kinds = Enumerable.Range(1, Seeds).SelectMany(seed => ReplicationStorm.Play(seed)).ToHashSet();

        Assert.Equal(Enum.GetValues<PromotionKind>(), kinds.Order());
    }

    [Fact]
    public void The_database_recovers_when_only_a_clone_below_the_floor_is_left() =>
        Assert.Null(Record.Exception(() => ReplicationStorm.Play(4497)));

    [Fact]
    public void A_seed_replays_identically() => Assert.Equal(ReplicationStorm.Play(7), ReplicationStorm.Play(7));

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void Breaking_a_replication_rule_violates_an_invariant(string name)
    {
        var mistake = Enum.Parse<ReplicationMistake>(name);
        var expected = mistake switch
        {
            ReplicationMistake.PromoteBeforeLeaseEnds => CommitChecker.TwoPrimaries,
            ReplicationMistake.IgnoreClaimedTimeline => CommitChecker.ReusedTimeline,
            _ => CommitChecker.LostCommit,
        };

        var violations = Enumerable
            .Range(1, SearchLimit)
            .Select(seed => Record.Exception(() => ReplicationStorm.Play(seed, mistake)));

        Assert.Contains(violations, violation =>
            violation is SimulationException && violation.Message.Contains(expected, StringComparison.Ordinal)
        );
    }
}
