using System.Text.Json;
using Holdfast.Contracts.Helpers.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class OutageNotifierTests : IAlertSender
{
    private static readonly DateTimeOffset Start = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly List<string> _sent = [];

    private readonly Dictionary<string, JsonElement> _documents = new()
    {
        ["alert-channels"] = JsonElement.Parse(
            """{"channels":[{"name":"ops","webhook":{"url":"http://127.0.0.1/"}}]}"""
        ),
    };

    private OutageAlertState? _state;
    private bool _isFailing;

    [Fact]
    public async Task An_outage_is_sent_once_after_the_rules_delay_and_resolved_at_its_end()
    {
        Assert.Empty(await AtAsync(20));
        Assert.Equal(["opened ops"], await AtAsync(30));
        Assert.Equal(["opened ops"], await AtAsync(300));
        Assert.Equal(["opened ops", "closed ops"], await AtAsync(310, isOver: true));
    }

    [Fact]
    public async Task A_message_that_failed_is_retried()
    {
        _isFailing = true;
        Assert.Empty(await AtAsync(40));
        Assert.Equal(1, _state!.Undelivered);

        _isFailing = false;
        Assert.Equal(["opened ops"], await AtAsync(50));
    }

    [Fact]
    public async Task A_mute_applies()
    {
        _documents["alert-mutes"] = JsonElement.Parse(
            """{"mutes":[{"id":"work","reason":"work","subject":"cluster","until":"2027-01-01T00:00:00Z"}]}"""
        );

        Assert.Empty(await AtAsync(300));
    }

    [Fact]
    public void After_the_clock_is_set_back_an_alert_still_opens()
    {
        var settings = new AlertSettings(
            [AlertWorld.Rule("slow", Contracts.Alerts.AlertTrigger.JobFailed) with { For = TimeSpan.FromMinutes(1) }],
            ["admins"],
            []
        );
        var seen = new AlertInput.Observed("test", [AlertWorld.Failed()]);

        var state = new[] { Start.AddYears(1), Start, Start.AddMinutes(1) }.Aggregate(AlertState.Empty, (before, now) =>
            AlertEngine.Step(before, seen, settings, now).State
        );

        Assert.Single(AlertEngine.Due(state, Start.AddMinutes(1)));
    }

    Task IAlertSender.SendAsync(AlertDelivery delivery, CancellationToken cancellationToken)
    {
        if (_isFailing)
            throw new AlertDeliveryException("no route", permanent: false);
        _sent.Add($"{delivery.Message.Kind} {delivery.Channel}");
        return Task.CompletedTask;
    }

    private async Task<List<string>> AtAsync(int seconds, bool isOver = false)
    {
        var elapsed = TimeSpan.FromSeconds(seconds);
        var request = new OutageAlertRequest(
            "office",
            "a",
            isOver ? null : elapsed,
            _documents,
            new Dictionary<string, string?>(),
            _state?.State
        );
        _state = await OutageNotifier.NotifyAsync(request, this, Start + elapsed, default);
        return _sent;
    }
}
