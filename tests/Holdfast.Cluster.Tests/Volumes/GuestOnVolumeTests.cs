using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Volumes;

/// <summary>The volume data is attached to a. The role app is a guest on it, which runs on b and migrates to c.</summary>
[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class GuestOnVolumeTests
{
    private static readonly Scene Running = LiveMigrationTests.WithGuest(VolumeScene.Running(), "app", "b");
    private static readonly Scene Requested = Move(Running, "app", "c");

    [Fact]
    public void A_migration_fails_when_its_target_loses_the_mount_and_the_guest_stays()
    {
        var next = Requested.MountIs("data@c", OnlineState.Failed).Decided("app");

        Assert.Equal((PlacementPhase.Assigned, N("b")), (next.Phase, next.Owner!.Value));
        Assert.Equal("c cannot use shared volume data, which is not mounted there", next.Migration!.Error);
    }

    [Fact]
    public void A_move_of_the_attachment_does_not_disturb_a_migration() =>
        Assert.Equal("data", Move(Requested, "data", "c").Released("data").Changed());

    [Fact]
    public void A_guest_that_was_handed_over_is_assigned_while_the_attachment_moves()
    {
        var next = Move(HandedOver(Requested), "data", "c").Released("app").Decided("app");

        Assert.Equal((N("c"), MigrationStage.HandedOver), (next.Owner!.Value, next.Migration!.Stage));
    }

    [Fact]
    public void A_guest_that_was_handed_over_waits_while_a_new_agent_adopts_the_mount_of_its_target()
    {
        var scene = HandedOver(Requested).Released("app").MountIs("data@c", OnlineState.Starting);

        Assert.Equal("migration-target", scene.WaitingOf("app").Rule);
        Assert.Equal(N("c"), scene.Says("data@c", OnlineState.Online).Decided("app").Owner);
    }

    [Fact]
    public void A_guest_whose_target_loses_the_mount_after_the_handover_boots_elsewhere_once_the_volume_is_online()
    {
        var scene = HandedOver(Requested).Released("app").MountIs("data@c", OnlineState.Failed);

        Assert.Equal((N("b"), null), (scene.Decided("app").Owner!.Value, scene.Decided("app").Migration));
        Assert.Equal("", Move(scene, "data", "b").Changed());
    }

    [Fact]
    public void A_drained_source_keeps_its_mount_until_the_guest_is_handed_over_and_released()
    {
        var scene = Running.Node("b", NodeIntent.Draining).Planned();

        Assert.Equal(MigrationStage.Requested, scene.PlacementOf("app").Migration!.Stage);
        Assert.Equal("", scene.Changed());
        Assert.Equal("", HandedOver(scene).Changed());
        Assert.Equal("app data@b", HandedOver(scene).Released("app").Changed());
    }

    [Fact]
    public void Maintenance_mode_migrates_a_guest_to_the_attached_node()
    {
        var scene = Running.InMaintenance().Planned();

        var migration = scene.PlacementOf("app").Migration!;
        Assert.Equal((N("a"), MigrationStage.Requested), (migration.Target, migration.Stage));
        Assert.Equal("", scene.Changed());
        Assert.Equal(N("a"), HandedOver(scene).Released("app").Decided("app").Owner);
    }

    [Fact]
    public void Maintenance_mode_retries_a_failed_migration_and_does_not_restart_the_guest()
    {
        var scene = Running
            .InMaintenance()
            .Planned()
            .Place("app", placement => MigrationRules.Fail(placement, placement.Migration!.Id, "a reason", Noon)!);

        Assert.Contains("must unmount shared volume data", scene.WaitingOf("app").Sentence, StringComparison.Ordinal);
        var later = scene.After(TimeSpan.FromSeconds(61), "a", "b", "c");
        Assert.Equal(MigrationStage.Requested, later.Decided("app").Migration!.Stage);
    }

    [Fact]
    public void A_guest_stops_if_its_mount_is_lost_its_volume_stops_or_maintenance_leaves_it_no_node()
    {
        Scene[] scenes =
        [
            Requested.MountIs("data@b", OnlineState.Failed),
            Requested.Role("data", role => role with { Desired = DesiredState.Offline }),
            Running.Role("app", role => role with { PossibleOwners = [N("b"), N("c")] }).InMaintenance(),
        ];

        Assert.All(scenes, scene =>
            Assert.Equal((PlacementPhase.Releasing, null), (scene.Decided("app").Phase, scene.Decided("app").Migration))
        );
    }

    private static Scene Move(Scene scene, string role, string to) =>
        scene.Committed(Planner.PlanMove(scene.View, scene.Seen, R(role), N(to)));

    private static Scene HandedOver(Scene scene) => scene.Place("app", placement =>
        {
            var id = placement.Migration!.Id;
            return MigrationRules.HandOver(
                MigrationRules.Receive(MigrationRules.Listen(placement, id, 7800)!, id)!,
                id,
                Noon
            )!;
        });
}
