using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class VaultProbeTests
{
    private readonly AlertWorld _world = new() { Settings = new(DefaultAlertRules.All, ["admins"], []) };

    [Theory]
    [InlineData("/srv/vault", 1, 20)]
    [InlineData("rest:https://host/", 1, 60)]
    [InlineData("s3:host/bucket", 1, 60)]
    [InlineData("sftp:host:/vault", 1, 300)]
    [InlineData("rclone:remote:vault", 1, 300)]
    [InlineData("/srv/vault", 200, 400)]
    public void Remote_and_numerous_vaults_are_probed_less_often(string location, int vaults, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), VaultProbeTiming.IntervalOf(location, vaults));

    [Fact]
    public void The_alert_stays_open_until_a_probe_succeeds()
    {
        See(VaultStatus.Unreachable);
        Assert.Equal(("vault-unreachable", AlertSeverity.Critical), (_world.Only.Rule, _world.Only.Severity));

        See(VaultStatus.Unknown);
        Assert.True(_world.Only.Holds);

        See(VaultStatus.Reachable);
        Assert.False(_world.Only.Holds);
    }

    [Fact]
    public void The_first_release_can_read_the_alert_until_the_upgrade_is_finished()
    {
        See(VaultStatus.Unreachable, hasOwnTrigger: false);

        Assert.Equal(AlertTrigger.JobFailed, _world.Only.Signal.Trigger);
    }

    private void See(VaultStatus status, bool hasOwnTrigger = true)
    {
        VaultRecord[] vaults = [new("office", "/srv/vault", "/etc/key", null)];
        var signals = VaultSignals.OfProbes(vaults, _ => (status, "Gone."), _world.State.Alerts.Values, hasOwnTrigger);
        _world.Tell(new AlertInput.Observed(VaultSignals.ProbeSource, signals));
    }
}
