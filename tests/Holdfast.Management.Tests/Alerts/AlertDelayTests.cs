using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AlertDelayTests
{
    private readonly AlertWorld _world = new();

    [Theory]
    [InlineData(AlertTrigger.RoleFailed, 2, 4, 30)] // Brief recoveries count towards the delay.
    [InlineData(AlertTrigger.NodeDown, 2, 4, 30)]
    [InlineData(AlertTrigger.NodeDown, 12, 20, 70)] // Longer ones pause it.
    [InlineData(AlertTrigger.VolumeUnavailable, 12, 29, 88)]
    public void A_condition_that_flaps_within_the_delay_alerts(AlertTrigger trigger, int bad, int good, int opensAt)
    {
        Assert.Equal(opensAt, Flap(trigger, bad, good));
        Assert.Equal(["opened→admins"], _world.Told);
    }

    [Fact]
    public void A_recovery_as_long_as_the_delay_restarts_it() =>
        Assert.Null(Flap(AlertTrigger.NodeDown, bad: 29, good: 30));

    [Fact]
    public void A_condition_that_does_not_return_opens_nothing_and_is_forgotten()
    {
        Assert.Null(Flap(AlertTrigger.NodeDown, bad: 29, good: 600));
        Assert.Empty(_world.State.Alerts);
    }

    [Fact]
    public void While_an_earlier_release_may_take_over_every_recovery_restarts_the_delay()
    {
        _world.Settings = _world.Settings with { StoresPausedDelays = false };

        Assert.Null(Flap(AlertTrigger.NodeDown, bad: 2, good: 4));
    }

    /// <returns>The second at which a rule with a delay of 30 s opens its alert; null if not in five minutes.</returns>
    private int? Flap(AlertTrigger trigger, int bad, int good)
    {
        var rule = AlertWorld.Rule("delayed", trigger) with { For = TimeSpan.FromSeconds(30) };
        _world.Settings = _world.Settings with { Rules = [rule] };
        for (var second = 0; second < 300; second++)
        {
            _world.See(second % (bad + good) < bad ? [AlertWorld.Failed() with { Trigger = trigger }] : []);
            if (_world.State.Alerts.Values.Any(alert => alert.Status == AlertStatus.Open))
                return second;
            _world.Pass(TimeSpan.FromSeconds(1));
        }

        return null;
    }
}
