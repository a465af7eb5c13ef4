using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Tests.Planning.Scene;
using static Holdfast.Cluster.Tests.Volumes.VolumeScene;

namespace Holdfast.Cluster.Tests.Volumes;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class VolumePlanningTests
{
    [Fact]
    public void The_attachment_starts_first_then_a_mount_on_each_member_then_the_dependent_on_its_preferred_owner()
    {
        var scene = Declared().Node("w", kind: NodeKind.Witness).Renewed("w");
        Assert.Equal("data", scene.Changed());
        Assert.Equal("", scene.Planned().Changed());

        scene = scene.Planned().Says("data", OnlineState.Online);
        Assert.Equal("data@a data@b data@c", scene.Changed());

        scene = scene.Planned().Says("data@a", OnlineState.Online).Says("data@c", OnlineState.Online);
        Assert.Contains("is being mounted", scene.WaitingOf("app").Sentence, StringComparison.Ordinal);
        Assert.Equal(N("b"), scene.Says("data@b", OnlineState.Online).Decided("app").Owner);

        var withoutB = scene.After(TimeSpan.FromSeconds(11), "a", "b", "c", "w");
        Assert.Equal(N("c"), withoutB.Decided("app").Owner);
    }

    [Fact]
    public void A_member_that_cannot_attach_the_disk_still_mounts_the_volume()
    {
        var scene = Declared().Role("data", role => role with { PossibleOwners = [N("a")] }).OnlineOn("data", "a");

        Assert.Equal("data@a data@b data@c", scene.Changed());
    }

    [Fact]
    public void A_move_or_failover_of_the_attachment_leaves_the_mounts_and_the_dependent_alone()
    {
        var scene = Running();
        var moving = scene.Committed(Planner.PlanMove(scene.View, scene.Seen, R("data"), N("c")));

        Assert.Equal("", moving.Changed());
        Assert.Equal("data", moving.Released("data").Changed());
        Assert.Equal("", moving.Released("data").Planned().Changed());
        Assert.Equal("data", scene.Lost("a").Changed());
    }

    [Fact]
    public void A_dependent_that_is_lost_with_the_attached_node_starts_once_the_volume_is_online_again()
    {
        var lost = Running().OnlineOn("app", "a").Lost("a");

        Assert.Equal("data", lost.Changed());
        Assert.Equal("shared-volume", lost.WaitingOf("app").Rule);
        Assert.Equal("shared-volume-starting", lost.Planned().WaitingOf("app").Rule);
        Assert.Equal(N("b"), lost.Planned().Says("data", OnlineState.Online).Decided("app").Owner);
    }

    [Theory]
    [InlineData(OnlineState.Failed)]
    [InlineData(OnlineState.Stopping)]
    public void A_dependent_leaves_a_node_whose_mount_has_failed_without_spending_its_failovers(OnlineState state)
    {
        var scene = Running().MountIs("data@b", state);

        Assert.Equal(ChangeKind.SharedVolume, scene.Decided("app").Kind);
        var next = scene.Planned().Released("app").Decided("app");
        Assert.Equal(N("c"), next.Owner);
        Assert.Empty(next.Failures);
    }

    [Theory]
    [InlineData(OnlineState.Offline)]
    [InlineData(OnlineState.Starting)]
    public void A_dependent_stays_while_a_new_agent_adopts_the_mount(OnlineState state) =>
        Assert.Equal("", Running().MountIs("data@b", state).Changed());

    [Fact]
    public void A_dependent_cannot_be_moved_to_a_node_without_the_mount()
    {
        var scene = Running().MountIs("data@c", OnlineState.Starting);

        var error = Assert.Throws<HoldfastException>(() => Planner.PlanMove(scene.View, scene.Seen, R("app"), N("c")));

        Assert.Contains("shared volume data, which is not mounted there", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_drained_node_keeps_its_mount_until_the_dependent_has_left()
    {
        var scene = Running().Node("b", NodeIntent.Draining);

        Assert.Equal("app", scene.Changed());
        Assert.Equal("", scene.Planned().Changed());
        Assert.Equal("app data@b", scene.Planned().Released("app").Changed());
        Assert.Equal("", scene.Role("app", role => role with { PossibleOwners = [N("b")] }).Changed());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stop_ends_the_dependent_then_its_mount_then_the_attachment_whatever_their_tiers(bool wholeCluster)
    {
        var scene = Running().Role("data", role => role with { StartTier = 5 });
        scene = wholeCluster
            ? scene with
            {
                View = scene.View with { Settings = scene.View.Settings! with { Stopped = true } },
            }
            : scene.Role("data", role => role with { Desired = DesiredState.Offline });

        Assert.Equal("app data@a data@c", scene.Changed());
        scene = scene.Planned().Released("data@a").Released("data@c");
        Assert.Equal("", scene.Changed());
        scene = scene.Released("app");
        Assert.Equal("data@b", scene.Changed());
        Assert.Equal("", scene.Planned().Changed());
        Assert.Equal("data", scene.Planned().Released("data@b").Changed());
    }

    [Fact]
    public void A_deleted_volume_is_removed_only_when_no_node_has_it()
    {
        var scene = Running()
            .Role("app", role => role with { SharedVolumes = [] })
            .Role("data", role => role with { Deleting = true, Desired = DesiredState.Offline })
            .Planned()
            .Released("data@a")
            .Released("data@b");

        Assert.Empty(scene.Released("data").Plan().Steps);
        scene = scene.Released("data@c").Planned().Released("data");
        Assert.Equal(R("data"), Assert.IsType<PlanStep.RemoveRole>(Assert.Single(scene.Plan().Steps)).Role);
    }

    [Fact]
    public void Maintenance_mode_gathers_the_dependents_on_the_attached_node_and_refuses_a_move()
    {
        var scene = Running().InMaintenance();

        Assert.Equal("app data@c", scene.Changed());
        scene = scene.Planned().Released("app").Released("data@c");
        Assert.Equal("app data@b", scene.Changed());
        Assert.Equal(N("a"), scene.Decided("app").Owner);
        var error = Assert.Throws<HoldfastException>(() => Planner.PlanMove(scene.View, scene.Seen, R("data"), null));
        Assert.Equal("role.in-maintenance", error.Code);
        Assert.Equal("data@b data@c", scene.Planned().Released("data@b").InMaintenance(false).Changed());
    }

    [Fact]
    public void A_backup_job_waits_for_the_mount_on_the_attached_node()
    {
        var scene = Running().Job("nightly", job => job with { Affinity = [new(R("data"))] });

        Assert.Null(JobCompany.Find(scene.View, R("nightly"), N("a")));
        Assert.NotNull(JobCompany.Find(scene.MountIs("data@a", OnlineState.Starting).View, R("nightly"), N("a")));
    }
}
