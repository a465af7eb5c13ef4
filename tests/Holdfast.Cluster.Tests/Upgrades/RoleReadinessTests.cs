using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Upgrades;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Upgrades;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class RoleReadinessTests
{
    private static readonly Scene Running = Of("a", "b").Role("web").OnlineOn("web", "a");

    [Fact]
    public void A_role_is_missing_unless_its_current_owner_reports_it_online()
    {
        Assert.Equal([R("web")], RoleReadiness.Online(Running.View));
        Assert.Empty(RoleReadiness.Missing(Running.View));
        Assert.All(
            [Running.Says("web", OnlineState.Failed), Running.Released("web"), Running.OwnedBy("web", "b")],
            scene => Assert.Equal([R("web")], RoleReadiness.Missing(scene.View))
        );
    }

    [Fact]
    public void A_role_that_runs_everywhere_is_missing_only_without_any_instance()
    {
        var declared = Running.Role("agents", role => role with { Mode = RoleMode.Everywhere });
        var started = declared.OnlineOn("agents@b", "b");

        Assert.Equal([R("agents")], RoleReadiness.Missing(declared.View));
        Assert.Empty(RoleReadiness.Missing(started.View));
        Assert.Equal([R("web")], RoleReadiness.Online(started.View));
    }

    [Fact]
    public void Jobs_and_stopped_or_deleted_roles_are_not_missing()
    {
        var scene = Running
            .Job("nightly")
            .Role("stopped", role => role with { Desired = DesiredState.Offline })
            .Role("deleted", role => role with { Deleting = true });

        Assert.Empty(RoleReadiness.Missing(scene.View));
    }

    [Fact]
    public void A_stopped_cluster_misses_no_role()
    {
        var view = Running.Released("web").View;

        Assert.Empty(RoleReadiness.Missing(view with { Settings = view.Settings! with { Stopped = true } }));
    }
}
