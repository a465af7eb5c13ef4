using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Cluster.Tests.Replication;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class RollingRestartTests
{
    [Fact]
    public void Standbys_restart_one_at_a_time_and_the_primary_last_by_switchover()
    {
        var scene = Pending(Running(), "abc");
        Assert.Equal(new(N("c"), RestartAction.RestartStandby), Turn(scene));
        scene.StaysAsItIs("db");
        Assert.Null(Turn(scene.Report("c", report => report with { State = MemberState.Failed, PendingRestart = [] })));

        scene = scene.Standby("c");
        Assert.Equal(new(N("b"), RestartAction.AwaitReplacement), Turn(scene));
        scene = scene.Record(record => record with { Synchronous = [Copy("c")] });
        Assert.Equal(new(N("b"), RestartAction.RestartStandby), Turn(scene));

        var move = scene.Standby("b").Decided("db");
        Assert.Equal((ChangeKind.Restart, N("c")), (move.Kind, move.Target));
    }

    [Fact]
    public void The_only_standby_restarts_without_a_replacement() =>
        Assert.Equal(new(N("b"), RestartAction.RestartStandby), Turn(Pending(Running(members: "ab"), "ab")));

    [Fact]
    public void Without_a_switchover_target_the_primary_restarts_in_place_and_only_once()
    {
        var scene = Pending(Running().Links(Link("b", 20 << 20), Link("c", 20 << 20)), "a");
        Assert.Equal(N("a"), scene.Decided("db").Target);

        scene = scene.Planned().StoppedCleanly("b", "c");
        Assert.Equal(
            "members-starting",
            scene.Report("a", report => report with { State = MemberState.Starting }).WaitingOf("db").Rule
        );

        scene = scene.Planned().Says("db", OnlineState.Online);
        Assert.Equal(N("a"), scene.PlacementOf("db").Owner);
        scene.Record(record => record with { Epoch = scene.PlacementOf("db").Epoch }).StaysAsItIs("db");
    }

    [Fact]
    public void The_primary_waits_until_every_standby_has_loaded_the_change()
    {
        var scene = Pending(Running(), "a");
        Assert.Equal(N("a"), Turn(scene)?.Node);

        Assert.Null(Turn(scene.Report("c", report => report with { SpecRevision = -1 })));
    }

    private static RestartTurn? Turn(Scene scene) => RestartRules.Turn(scene.View, Db);

    private static Scene Pending(Scene scene, string nodes) =>
        nodes.Aggregate(scene, (s, node) =>
            s.Report($"{node}", report => report with { PendingRestart = ["max_connections"] })
        );
}
