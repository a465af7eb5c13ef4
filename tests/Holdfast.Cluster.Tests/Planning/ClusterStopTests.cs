using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ClusterStopTests
{
    private static readonly Scene Running = Of("a", "b", "c").Role("db").OnlineOn("db", "c");

    [Fact]
    public void Roles_stop_from_the_highest_tier_down_and_the_management_service_stays()
    {
        var scene = Stopped(Running)
            .Role("web", role => role with { StartTier = 1 })
            .OnlineOn("web", "b")
            .Role("management", role => role with { StartTier = 2 })
            .OnlineOn("management", "a");

        Assert.Equal(PlacementPhase.Releasing, scene.Decided("web").Phase);
        scene.Planned().StaysAsItIs("db");
        scene = scene.Planned().Released("web");
        Assert.Equal(ChangeKind.Stop, scene.Decided("db").Kind);
        scene = scene.Planned().Released("db");

        Assert.Empty(scene.Plan().Steps);
        Assert.Empty(scene.Plan().Waiting);
        Assert.Equal(PlacementPhase.Assigned, scene.PlacementOf("management").Phase);
    }

    [Fact]
    public void A_start_brings_back_only_the_roles_that_are_set_to_online()
    {
        var stopped = Stopped(Running.Role("old", role => role with { Desired = DesiredState.Offline }));

        var started = Stopped(stopped.Planned().Released("db"), false);

        Assert.Equal(PlacementPhase.Assigned, started.Decided("db").Phase);
        started.StaysAsItIs("old");
    }

    [Fact]
    public void A_stop_does_not_skip_the_fencing_of_a_lost_owner()
    {
        var lost = Stopped(Running).Lost("c");

        Assert.Equal(PlacementPhase.Released, lost.Decided("db").Phase);
        Assert.Equal(
            "unconfirmed-end",
            lost.Role("db", db => db with { NeedsConfirmedEnd = true }).WaitingOf("db").Rule
        );
    }

    [Fact]
    public void Only_a_shutdown_that_costs_the_quorum_stops_the_roles_of_other_nodes()
    {
        var one = Running.Node("a", change: node => node with { StoppingSince = Noon });
        var two = one.Node("b", change: node => node with { StoppingSince = Noon });

        one.StaysAsItIs("db");
        Assert.Equal(ChangeKind.Stop, two.Decided("db").Kind);
        Assert.Equal(ChangeKind.Stop, one.Lost("b").Planned().Decided("db").Kind);
        var left = one.Lost("b")
            .Lease("a", lease => lease with { State = Cluster.Leases.LeaseState.Ended })
            .Observed("a");
        left.After(TimeSpan.FromSeconds(10), "c").Planned().StaysAsItIs("db");
        two.After(TimeSpan.FromMinutes(2), "a", "b", "c").StaysAsItIs("db");
    }

    private static Scene Stopped(Scene scene, bool stopped = true) =>
        scene with
        {
            View = scene.View with { Settings = scene.View.Settings! with { Stopped = stopped } },
        };
}
