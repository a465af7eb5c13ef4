using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ReachabilityTests
{
    private static readonly ResourceSpec Address = new() { Name = new("address"), Type = PingResults.ResourceType };

    private static readonly RoleSpec Web = new()
    {
        Name = R("web"),
        Resources =
        [
            Address with
            {
                Properties = Address.Properties.Add(PingResults.Key, PropertyValue.Of("gateway")),
            },
        ],
    };

    private static readonly Scene OnA = Of("a", "b", "c").Role("web", _ => Web).OnlineOn("web", "a");

    [Fact]
    public void A_role_moves_to_the_node_that_reaches_most()
    {
        var next = With(OnA, ("a", 2), ("b", 1), ("c", 0)).Decided("web");

        Assert.Equal((PlacementPhase.Releasing, N("c")), (next.Phase, next.Target!.Value));
        Assert.Contains(
            "a cannot reach 10.0.0.1, 10.0.0.2",
            next.History[0].Because.Sentence,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_target_that_no_eligible_node_is_known_to_reach_moves_nothing()
    {
        With(OnA, ("a", 1), ("b", 1), ("c", 1)).StaysAsItIs("web");
        With(OnA, ("a", 1)).StaysAsItIs("web");
        With(OnA, ("a", 1), ("b", 0), ("c", 1)).Node("b", NodeIntent.Paused).StaysAsItIs("web");
    }

    [Fact]
    public void A_result_from_before_a_reboot_does_not_count() =>
        With(OnA, ("a", 1), ("b", 0))
            .Lease("b", lease => lease with { Incarnation = lease.Incarnation + 1 })
            .Observed("b")
            .StaysAsItIs("web");

    [Fact]
    public void A_lead_that_has_not_lasted_moves_nothing() =>
        With(With(OnA, ("b", 0)), outranked: false, ("a", 1)).StaysAsItIs("web");

    [Fact]
    public void No_other_rule_moves_a_role_to_a_node_that_reaches_less()
    {
        var preferred = OnA.Role("web", _ =>
            Web with
            {
                PreferredOwners = [N("b")],
                Failback = new(FailbackPolicy.AtOnce),
            }
        );

        With(preferred, ("a", 0), ("b", 1), ("c", 0)).StaysAsItIs("web");
        With(preferred, ("a", 0)).StaysAsItIs("web");
        With(OnA, ("a", 0), ("b", 1), ("c", 1)).Unwell("a").StaysAsItIs("web");
        Assert.Equal(N("c"), With(preferred, ("b", 1), ("c", 0)).Lost("a").Decided("web").Owner);
        Assert.Equal(N("b"), With(preferred, ("a", 0), ("b", 0)).Decided("web").Target);
    }

    [Fact]
    public void A_requested_move_to_a_node_that_reaches_less_is_refused()
    {
        var scene = With(OnA, ("a", 1), ("b", 2), ("c", 1));

        var error = Assert.Throws<HoldfastException>(() => Planner.PlanMove(scene.View, scene.Seen, R("web"), N("b")));
        Assert.Equal("node.not-eligible", error.Code);
        Assert.Equal(N("c"), Planner.PlanMove(scene.View, scene.Seen, R("web"), N("c")).Next.Target);
    }

    private static Scene With(Scene scene, params (string Node, int Unreached)[] results) => With(scene, true, results);

    private static Scene With(Scene scene, bool outranked, params (string Node, int Unreached)[] results)
    {
        var view = scene.View;
        foreach (var (node, unreached) in results)
        {
            var targets = Enumerable.Range(1, unreached).Select(host => $"10.0.0.{host}");
            var result = new RoleReachability(Web.Name, [.. targets], outranked && unreached > 0);
            var record = new NodeReachability(view.Leases[N(node)].Value.Incarnation, [result]);
            view = view with { Reachability = view.Reachability.SetItem(N(node), new(record, view.Revision)) };
        }

        return scene with
        {
            View = view,
        };
    }
}
