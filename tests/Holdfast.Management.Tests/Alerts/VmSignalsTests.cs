using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class VmSignalsTests
{
    [Theory]
    [InlineData("online", true, "")]
    [InlineData("paused", true, "vm-paused")]
    [InlineData("unresponsive", true, "vm-unresponsive")]
    [InlineData("paused", false, "role-failed")]
    public void An_impaired_guest_opens_an_alert_that_every_node_can_read(string state, bool isUpgraded, string rule)
    {
        var world = new AlertWorld { Settings = new(DefaultAlertRules.All, ["admins"], []) };
        ResourceSummary[] guest = [new("guest", "virtual-machine", state, "")];
        var role = new RoleSummary(
            "shop",
            "a",
            "1.1",
            PlacementPhase.Assigned,
            state,
            "",
            DesiredState.Online,
            "",
            guest
        );

        world.See([.. VmSignals.Of([role], isUpgraded)]);
        world.Pass(1);

        var open = world.State.Alerts.Values.Where(alert => alert.Status == AlertStatus.Open);
        Assert.Equal(rule, string.Join(' ', open.Select(alert => alert.Rule)));
    }
}
