using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Machines;

namespace Holdfast.Management.Tests.Volumes;

[Tier(Tier.Quick), Area(Area.ReplicatedDisks)]
public sealed class ReplicatedDiskAlertTests
{
    [Theory]
    [InlineData(DiskHealth.Healthy, "")]
    [InlineData(DiskHealth.Degraded, "volume-degraded")]
    [InlineData(DiskHealth.Unavailable, "volume-unavailable")]
    public void A_disk_that_is_not_redundant_opens_an_alert(DiskHealth health, string expected)
    {
        var world = new AlertWorld { Settings = new(DefaultAlertRules.All, ["admins"], []) };
        var disk = new ReplicatedDisk(
            "data",
            "/dev/drbd/holdfast/data",
            7900,
            health,
            null,
            null,
            [],
            [],
            null,
            null,
            0
        );

        world.See([.. ClusterSignals.Of(MachineSamples.Cluster() with { ReplicatedDisks = [disk] }, null, _ => false)]);
        world.Pass(2);

        var open = world.State.Alerts.Values.Where(alert =>
            alert is { Status: AlertStatus.Open, Signal.Subject: "replicated-disk:data" }
        );
        Assert.Equal(expected, string.Join(' ', open.Select(alert => alert.Rule)));
    }
}
