using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class TakeBackTests
{
    private static readonly Scene Online = Of("a", "b").Role("orders").OnlineOn("orders", "a");

    [Fact]
    public void A_stuck_move_is_taken_back_at_the_same_epoch()
    {
        var stuck = Leaving(isStuck: true);

        var back = stuck.Committed(Planner.PlanMove(stuck.View, stuck.Seen, R("orders"), N("a")));

        var (before, after) = (Online.PlacementOf("orders"), back.PlacementOf("orders"));
        Assert.Equal((PlacementPhase.Assigned, before.Owner, before.Epoch), (after.Phase, after.Owner, after.Epoch));
        back.StaysAsItIs("orders");
    }

    [Fact]
    public void A_move_that_proceeds_is_not_taken_back() => Assert.Equal("role.not-online", Refusal(Leaving(false)));

    [Fact]
    public void A_released_role_is_not_taken_back() =>
        Assert.Equal("role.not-online", Refusal(Leaving(true).Released("orders")));

    [Fact]
    public void A_lost_owner_takes_nothing_back() => Assert.Equal("role.not-online", Refusal(Leaving(true).Lost("a")));

    [Fact]
    public void A_drain_must_end_first() =>
        Assert.Equal("node.not-eligible", Refusal(Leaving(true).Node("a", NodeIntent.Draining)));

    private static string Refusal(Scene scene) =>
        Assert.Throws<HoldfastException>(() => Planner.PlanMove(scene.View, scene.Seen, R("orders"), N("a"))).Code;

    private static Scene Leaving(bool isStuck)
    {
        var scene = Online.Committed(Planner.PlanMove(Online.View, Online.Seen, R("orders"), N("b")));
        var (status, revision) = scene.View.Statuses[R("orders")];
        var disk = new ResourceStatus(new("data"), OnlineState.Stopping, "busy") { IsStuck = isStuck };
        status = status with { State = OnlineState.Stopping, Resources = [disk] };
        return scene with
        {
            View = scene.View with { Statuses = scene.View.Statuses.SetItem(R("orders"), new(status, revision)) },
        };
    }
}
