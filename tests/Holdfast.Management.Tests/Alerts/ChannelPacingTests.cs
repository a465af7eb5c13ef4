using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ChannelPacingTests
{
    private readonly AlertWorld _world = new();

    private List<AlertDelivery> Due => [.. AlertEngine.Due(_world.State, _world.Now)];

    [Fact]
    public void A_burst_is_paced_and_a_few_messages_are_not()
    {
        _world.See(Failures(6));

        _world.Tell(new AlertInput.Delivered(Due[0].Id));
        Assert.Empty(Due);
        _world.Pass(AlertTiming.Pace);
        _world.Tell(new AlertInput.Delivered(Due[0].Id));

        Assert.Equal(4, Due.Count);
    }

    [Fact]
    public void A_pause_holds_the_whole_channel_which_fails_only_when_a_message_is_late()
    {
        _world.See(Failures(1));
        for (var minute = 0; minute < 5; minute++)
        {
            Assert.Empty(_world.State.Failing);
            _world.Tell(new AlertInput.NotDelivered(Due[0].Id, "429", false) { RetryAfter = TimeSpan.FromMinutes(1) });
            _world.See(Failures(minute + 2));
            _world.Pass(TimeSpan.FromSeconds(59));
            Assert.Empty(Due);
            _world.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("429", _world.State.Failing["admins"]);
    }

    [Fact]
    public void A_full_queue_keeps_the_most_severe_messages_and_sends_them_first()
    {
        var critical = AlertWorld.Rule("role-failed", AlertTrigger.RoleFailed) with
        {
            Severity = AlertSeverity.Critical,
        };
        var warning = _world.Settings.Rules[0] with { Severity = AlertSeverity.Warning };
        _world.Settings = _world.Settings with { Rules = [critical, warning] };
        AlertSignal Role(string name) => AlertWorld.Failed(name) with { Trigger = AlertTrigger.RoleFailed };

        _world.See(Role("first"));
        _world.See([Role("first"), .. Failures(AlertState.MostDeliveries)]);
        _world.See([Role("first"), .. Failures(AlertState.MostDeliveries), Role("last")]);

        Assert.Equal(2, _world.State.Dropped);
        Assert.Equal(["job:first", "job:last"], Due.Take(2).Select(one => one.Message.Subject));
    }

    private static AlertSignal[] Failures(int count) =>
        [.. Enumerable.Range(0, count).Select(number => AlertWorld.Failed($"job{number}"))];
}
