using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class RetryTests
{
    private static readonly Scene OlderCluster = Of("a", "b")
        .Role("db", role => role with { Failovers = new(0, TimeSpan.FromDays(1)) });

    private static readonly Scene NewCluster = OlderCluster with
    {
        View = OlderCluster.View with { Settings = OlderCluster.View.Settings! with { RetryFailedRoles = true } },
    };

    [Fact]
    public void A_role_that_keeps_failing_is_retried_with_a_growing_delay_and_a_bounded_record()
    {
        var scene = NewCluster;
        foreach (var seconds in (int[])[10, 20, 40, 80, 160, 300, 300, 300])
        {
            scene = Fail(scene);
            Assert.Equal(scene.Seen.Wall.AddSeconds(seconds), scene.PlacementOf("db").QuarantinedUntil);
            scene.After(TimeSpan.FromSeconds(seconds - 1), "a", "b").StaysAsItIs("db");
            scene = scene.After(TimeSpan.FromSeconds(seconds), "a", "b").Planned();
        }

        Assert.Equal(5, scene.PlacementOf("db").Failures.Length);
    }

    [Fact]
    public void An_older_cluster_and_a_role_that_asks_for_it_wait_for_a_manual_start()
    {
        foreach (var scene in (Scene[])[OlderCluster, NewCluster.Role("db", role => role with { ManualRetry = true })])
            Assert.Equal("budget-spent", Fail(scene).After(TimeSpan.FromDays(2), "a", "b").WaitingOf("db").Rule);
    }

    [Fact]
    public void In_maintenance_only_a_role_that_a_stall_just_ended_restarts_and_only_on_its_owner()
    {
        var maintenance = Maintenance.Begin(Noon, TimeSpan.FromHours(1), null);
        var online = NewCluster.Role("db", role => role with { Maintenance = maintenance }).OnlineOn("db", "b");
        var ended = new Interruption(R("db"), online.PlacementOf("db").Epoch, online.Seen.Now);
        var stalled = online with { Seen = online.Seen with { Interruptions = [ended] } };

        var restarted = Back(stalled).Decided("db");

        Assert.Equal((N("b"), 2L), (restarted.Owner!.Value, restarted.OwnerIncarnation));
        stalled.StaysAsItIs("db");
        stalled.Lost("b").StaysAsItIs("db");
        Back(online).StaysAsItIs("db");
        Back(stalled).After(TimeSpan.FromMinutes(1), "a", "b").StaysAsItIs("db");

        static Scene Back(Scene scene) => scene.Lease("b", lease => lease with { Incarnation = 2 }).Observed("b");
    }

    private static Scene Fail(Scene scene) =>
        scene.Planned().Says("db", OnlineState.Failed, givenUp: true).Planned().Released("db").Planned();
}
