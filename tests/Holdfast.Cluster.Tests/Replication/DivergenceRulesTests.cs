using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

/// <summary>Replication rule 18.</summary>
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DivergenceRulesTests
{
    [Theory]
    [InlineData(PromotionKind.Failover, true)]
    [InlineData(PromotionKind.AsynchronousFailover, true)]
    [InlineData(PromotionKind.Forced, true)]
    [InlineData(PromotionKind.Switchover, false)]
    [InlineData(PromotionKind.Restart, false)]
    [InlineData(PromotionKind.Recovery, false)]
    public void Only_a_failover_explains_commits_that_the_primary_lacks(PromotionKind kind, bool explains) =>
        Assert.Equal(explains, Explained(Claimed(Running(), kind, from: 2)).Contains(3));

    [Fact]
    public void The_forced_first_promotion_of_a_role_explains_nothing()
    {
        var held = Declared(Continuing, "ab").Standby("a").Standby("b");
        var forced = held.Record(_ => PromotionRules.Force(held.View, Db, N("b")));

        Assert.Empty(Explained(Claimed(forced, PromotionKind.Forced, from: 2)));
    }

    [Fact]
    public void A_claim_that_completes_an_interrupted_failover_explains_as_much()
    {
        var interrupted = Claimed(Running(), PromotionKind.Failover, from: 2);

        Assert.Equal([3, 4], Explained(Claimed(interrupted, PromotionKind.Restart, from: 2)));
        Assert.Equal([3], Explained(Claimed(interrupted, PromotionKind.Restart, from: 3)));
    }

    [Fact]
    public void A_failover_still_explains_after_many_switchovers()
    {
        var scene = Enumerable
            .Range(3, 30)
            .Aggregate(Claimed(Running(), PromotionKind.Failover, from: 2), (before, timeline) =>
                Claimed(before, PromotionKind.Switchover, timeline)
            );

        Assert.Equal([3], Explained(scene));
        Assert.Equal(ReplicationRecord.PromotionsKept + 1, scene.View.ReplicationOf(Db)!.Promotions.Length);
    }

    private static List<int> Explained(Scene scene) => [.. DivergenceRules.ExplainedTimelines(scene.View, Db)];

    private static Scene Claimed(Scene scene, PromotionKind kind, int from) =>
        scene.Record(_ =>
            PromotionRules.Claim(scene.View, Db, new(Copy("b"), "system", new(from, End)), kind, new(1, 9), Noon)
        );
}
