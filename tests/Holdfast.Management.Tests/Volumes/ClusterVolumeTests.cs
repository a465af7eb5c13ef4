using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Volumes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Machines;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Machines;

namespace Holdfast.Management.Tests.Volumes;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class ClusterVolumeTests
{
    [Theory]
    [InlineData(VolumeState.Unavailable, 0.25, "")]
    [InlineData(VolumeState.Unavailable, 1, "volume-unavailable")]
    [InlineData(VolumeState.Degraded, 0.75, "")]
    [InlineData(VolumeState.Degraded, 2, "volume-degraded")]
    [InlineData(VolumeState.Maintenance, 60, "")]
    [InlineData(VolumeState.Stopped, 60, "")]
    public void Only_a_lasting_problem_opens_an_alert(VolumeState state, double minutes, string expected)
    {
        var world = new AlertWorld { Settings = new(DefaultAlertRules.All, ["admins"], []) };

        world.See([.. ClusterSignals.Of(ClusterWith(SampleVolume.Degraded with { State = state }), null, _ => false)]);
        world.Pass(minutes);

        var open = world.State.Alerts.Values.Where(alert =>
            alert is { Status: AlertStatus.Open, Signal.Subject: "shared-volume:data" }
        );
        Assert.Equal(expected, string.Join(' ', open.Select(alert => alert.Rule)));
    }

    [Theory]
    [InlineData("a", "attachedHere")]
    [InlineData("b", "online")]
    [InlineData("c", "offline")]
    public void The_page_of_a_machine_shows_its_own_mount(string node, string expected)
    {
        var rows = SharedDisks.SeenBy(ClusterWith(SampleVolume.Degraded), node, null)!.Value;

        Assert.Equal(expected, rows[0].GetProperty("facts").GetProperty("status").GetString());
    }

    private static ClusterStatus ClusterWith(ClusterVolume volume) =>
        MachineSamples.Cluster() with
        {
            SharedVolumes = [new(volume.Id, volume.Name, volume.Path, volume.AttachedNode)],
            ClusterVolumes = [volume],
        };
}
