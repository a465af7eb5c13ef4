using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts.Sources;

namespace Holdfast.Management.Tests.Volumes;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class WriteBackAlertTests
{
    [Theory]
    [InlineData(WriteBackState.Writing, "a", null)]
    [InlineData(WriteBackState.Writing, null, "half-written")]
    [InlineData(WriteBackState.Failed, null, "half-written")]
    [InlineData(WriteBackState.Written, null, "interrupted")]
    public void A_held_role_raises_an_alert_unless_its_owner_is_writing(
        WriteBackState state,
        string? owner,
        string? cause
    )
    {
        var role = new RoleSummary(
            "db",
            owner,
            "1.1",
            PlacementPhase.Released,
            "offline",
            "",
            DesiredState.Offline,
            "",
            []
        );
        var held = new WriteBack(new("disk", "", "", "", "", "", 0), RestartRole: true) { State = state, Attempt = 1 };

        var signals = WriteBackSignals.Of([role with { Name = "web" }, role with { WriteBack = held }]).ToList();

        Assert.Equal(cause is null ? 0 : 1, signals.Count);
        Assert.All(signals, signal =>
        {
            Assert.Equal((AlertTrigger.RecoveryUnfinished, "role:db"), (signal.Trigger, signal.Subject));
            Assert.Contains(cause!, signal.Because);
        });
    }
}
