using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class StandbyOfTests
{
    private static readonly Scene Start = Running().Role("read", role => role with { StandbyOf = Db });

    [Fact]
    public void It_starts_on_a_standby_that_has_replayed_enough_or_else_on_the_primary()
    {
        Assert.Equal(N("c"), Start.Links(Link("b") with { ReplayLsn = 0 }, Link("c")).Decided("read").Owner);
        Assert.Equal(N("a"), Start.Links().Decided("read").Owner);
    }

    [Fact]
    public void A_lag_near_the_limit_does_not_make_it_flap()
    {
        var scene = Start
            .Planned()
            .Links(Link("b", 17 << 20), Link("c", 15 << 20))
            .Planned()
            .Released("read")
            .Planned();
        Assert.Equal(N("a"), scene.PlacementOf("read").Owner);

        scene.Links(Link("b")).StaysAsItIs("read");
        scene = scene.After(TimeSpan.FromSeconds(30), "a", "b", "c");
        scene.StaysAsItIs("read");
        Assert.Equal(N("b"), scene.Links(Link("b")).Decided("read").Target);
    }

    [Fact]
    public void It_stays_on_its_standby_through_a_failover_and_does_not_fail_back()
    {
        var scene = Start.OnlineOn("read", "c");

        scene.Down("a").StaysAsItIs("read");
        scene
            .Role("read", role => role with { PreferredOwners = [N("a")], Failback = new(FailbackPolicy.AtOnce) })
            .StaysAsItIs("read");
        var reconnecting = scene
            .Links()
            .Record(record => record with { Promotions = [new(default, null, N("a"), Noon, default, 2, 0)] });
        reconnecting.StaysAsItIs("read");
        Assert.Equal(N("a"), reconnecting.After(TimeSpan.FromSeconds(10), "a", "b", "c").Decided("read").Target);
    }
}
