using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class MemberInstanceTests
{
    private static readonly string[] Members = ["db@a", "db@b", "db@c"];

    [Fact]
    public void An_instance_has_only_the_database_resource()
    {
        Assert.True(Running().View.TryFindRole(R("db@b"), out var instance, out _));
        Assert.Equal("postgresql", Assert.Single(instance.Resources).Type);
        Assert.Empty(Running().Plan().Steps);
    }

    [Fact]
    public void The_primary_stops_before_its_members()
    {
        var running = Running();
        var clusterStopped = running with
        {
            View = running.View with { Settings = running.View.Settings! with { Stopped = true } },
        };
        foreach (
            var scene in new[]
            {
                clusterStopped,
                running.Role("db", role => role with { Desired = DesiredState.Offline }),
            }
        )
        {
            Assert.Equal(["db"], scene.Changed());
            Assert.Empty(scene.Planned().Changed());
            Assert.Equal(Members, scene.Planned().Released("db").Changed());
        }
    }

    [Fact]
    public void Deletion_removes_the_records_once_all_members_have_stopped()
    {
        var scene = Running().Role("db", role => role with { Deleting = true }).Planned().Released("db").Planned();
        Assert.Empty(scene.Plan().Steps);

        var view = Members.Aggregate(scene, (s, member) => s.Released(member)).Planned().View;
        Assert.Equal((0, 0, 0), (view.Roles.Count, view.Replications.Count, view.Members.Count));
    }

    [Fact]
    public void A_drained_or_removed_primary_keeps_its_member_until_another_has_claimed()
    {
        var removed = Running().Role("db", role => role with { PossibleOwners = [N("b"), N("c")] });
        foreach (var leaving in new[] { Running().Node("a", NodeIntent.Draining), removed })
        {
            var scene = leaving.Planned().StoppedCleanly("b", "c").Planned();
            Assert.Equal(N("b"), scene.PlacementOf("db").Owner);
            Assert.Empty(scene.Changed());
            Assert.Equal(
                ["db@a"],
                scene.Record(record => record with { Primary = Copy("b"), Synchronous = [Copy("c")] }).Changed()
            );
        }
    }

    [Fact]
    public void A_drain_that_finds_no_other_safe_copy_returns_to_the_primary_and_pauses()
    {
        var scene = Running(Asynchronous).Node("a", NodeIntent.Draining).Planned().StoppedCleanly().Planned();
        Assert.Equal((N("a"), PlacementPhase.Assigned), (scene.PlacementOf("db").Owner, scene.PlacementOf("db").Phase));

        scene = scene.Record(record => record with { Epoch = scene.PlacementOf("db").Epoch, CleanStop = null });
        scene.StaysAsItIs("db");
        Assert.Equal(["db"], scene.After(TimeSpan.FromMinutes(1), "a", "b", "c").Changed());
    }

    [Fact]
    public void A_drained_synchronous_standby_runs_until_it_is_replaced()
    {
        var scene = Running().Node("b", NodeIntent.Draining);

        Assert.Contains("writes would block", scene.WaitingOf("db@b").Sentence);
        Assert.True(
            SynchronousRules.Standbys(scene.View, Db, N("a")).Single(member => member.Node == N("b")).IsLeaving
        );
        Assert.Equal(["db@b"], scene.Record(record => record with { Synchronous = [Copy("c")] }).Changed());
    }

    [Fact]
    public void An_evicted_primary_fails_over_and_an_evicted_standby_is_not_promoted()
    {
        Assert.Equal("b", Running().Node("a", NodeIntent.Evicted).Down("a").NextOwner());
        Assert.Contains("b was evicted", Running().Node("b", NodeIntent.Evicted).Down("a").WaitingOf("db").Sentence);
    }

    [Fact]
    public void A_higher_start_tier_waits_while_the_members_start()
    {
        var scene = Declared(Blocking).Role("app", role => role with { StartTier = 1 });
        Assert.Equal("start-tier", scene.WaitingOf("app").Rule);
    }

    [Fact]
    public void Anti_affinity_and_load_concern_only_the_primary()
    {
        var scene = Running().Role("app", role => role with { AntiAffinity = [new(Db, Required: true)] });

        Assert.Equal(N("b"), scene.Decided("app").Owner);
        Assert.EndsWith("load 0", Planner.Candidates(scene.View, scene.Seen, R("app"))[0].Reason);
    }
}
