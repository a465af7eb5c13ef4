using System.Text.Json;
using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AlertRoutingTests
{
    private readonly AlertWorld _world = new() { Settings = new(DefaultAlertRules.All, ["ops", "chat"], []) };

    private DeliveryReport Report => new(_world.Settings, _world.State);

    [Theory]
    [InlineData("ops,chat", "opened→ops")]
    [InlineData("ops,admins", "opened→admins")]
    public void Default_rules_notify_the_channel_named_admins_or_else_the_first(string channels, string expected)
    {
        _world.Settings = _world.Settings with { Channels = [.. channels.Split(',')] };

        _world.See(AlertWorld.Failed());

        Assert.Equal([expected], _world.Told);
        Assert.Null(Report.Warning);
    }

    [Theory]
    [InlineData(null, AlertSeverity.Info, "opened→ops,opened→chat")]
    [InlineData(AlertSeverity.Warning, AlertSeverity.Warning, "opened→ops,opened→chat")]
    [InlineData(null, AlertSeverity.Critical, "opened→ops")]
    [InlineData(AlertSeverity.Critical, AlertSeverity.Warning, "opened→chat")]
    public void A_warning_reaches_each_channel_of_its_severity_once(AlertSeverity? ops, AlertSeverity chat, string told)
    {
        Subscribe(ops, chat);

        _world.See(AlertWorld.Failed());

        Assert.Equal(told.Split(','), _world.Told);
        Assert.Null(Report.Warning);
    }

    [Fact]
    public void A_severity_that_no_channel_receives_is_reported()
    {
        Subscribe(AlertSeverity.Critical, null);

        Assert.Contains("receives only alerts of a higher severity", Report.Warning);
    }

    [Fact]
    public void The_channels_of_a_policy_do_not_replace_those_with_a_severity()
    {
        Subscribe(AlertSeverity.Critical, AlertSeverity.Warning);

        _world.See(AlertWorld.Failed() with { Channels = ["ops"] });

        Assert.Equal(["opened→ops", "opened→chat"], _world.Told);
    }

    [Fact]
    public void A_resolution_does_not_overtake_a_notification_that_is_retried()
    {
        _world.See(AlertWorld.Failed());
        _world.See();

        _world.Tell(new AlertInput.NotDelivered(_world.Sent[0].Id, "busy", false));

        Assert.Empty(AlertEngine.Due(_world.State, _world.Now));
        _world.Pass(5);
        _world.Deliver();
        Assert.Equal("closed", Assert.Single(AlertEngine.Due(_world.State, _world.Now)).Message.Kind);
    }

    [Fact]
    public void A_rule_stored_by_the_first_release_is_delivered_and_keeps_its_stored_form()
    {
        const string Stored =
            """{"rules":[{"name":"job-failed","trigger":"job-failed","severity":"critical","disabled":false,"subjects":[],"""
            + """ "forSeconds":0,"count":1,"withinSeconds":3600,"escalation":[{"afterSeconds":0,"channels":["admins"]}]}]}""";
        var document = JsonSerializer.Deserialize(Stored, AlertJson.Default.AlertRules)!;
        _world.Settings = _world.Settings with { Rules = document.Rules };

        _world.See(AlertWorld.Failed());

        Assert.Equal(["opened→ops"], _world.Told);
        var written = JsonSerializer.SerializeToElement(document, AlertJson.Default.AlertRules);
        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(Stored), written), written.ToString());
    }

    [Fact]
    public void An_alert_that_opened_without_a_channel_is_sent_once_when_there_is_one()
    {
        _world.Settings = _world.Settings with { Channels = [] };
        _world.See(AlertWorld.Failed());
        Assert.EndsWith("No alert channel is configured.", Report.Warning, StringComparison.Ordinal);

        _world.Settings = _world.Settings with { Channels = ["ops"] };
        _world.Pass(1);
        _world.Deliver();
        _world.Pass(1);
        _world.See();

        Assert.Equal(["opened→ops", "closed→ops"], _world.Told);
    }

    [Theory]
    [InlineData("chat", "opened→chat")]
    [InlineData("deleted", "opened→ops")]
    public void The_channels_of_a_policy_replace_those_of_the_rule_only_if_they_exist(string channel, string expected)
    {
        _world.See(AlertWorld.Failed() with { Channels = [channel] });

        Assert.Equal([expected], _world.Told);
    }

    [Fact]
    public void A_failing_default_channel_is_reported_on_another_until_a_test_succeeds()
    {
        _world.Tell(new AlertInput.Tested("ops", "no route"));
        Assert.EndsWith("Channel ops is failing: no route.", Report.Warning, StringComparison.Ordinal);

        _world.Tell(new AlertInput.Tested("ops", null));

        Assert.Equal(["opened→chat", "closed→chat"], _world.Told);
        Assert.Null(Report.Warning);
    }

    [Fact]
    public void A_step_without_a_channel_is_a_problem_unless_the_rule_is_meant_to_be_silent()
    {
        var rule = AlertWorld.Rule("late", AlertTrigger.JobFailed, (0, "ops"), (10, "deleted"));

        Assert.Equal("Channel deleted does not exist.", Report.Annotate(rule).Problem);
        Assert.Null(Report.Annotate(rule with { Disabled = true }).Problem);
        Assert.Null(Report.Annotate(rule with { Escalation = [] }).Problem);
    }

    private void Subscribe(AlertSeverity? ops, AlertSeverity? chat) =>
        _world.Settings = AlertSettings.Of(
            DefaultAlertRules.All,
            [new() { Name = "ops", MinSeverity = ops }, new() { Name = "chat", MinSeverity = chat }],
            []
        );
}
