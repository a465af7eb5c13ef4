using Holdfast.Contracts.Alerts;
using Holdfast.Management.Alerts;
using static Holdfast.Management.Tests.Alerts.AlertWorld;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class AlertOutcomeTests
{
    private readonly AlertWorld _world = new();

    public AlertOutcomeTests()
    {
        var mild = Rule("failed", AlertTrigger.JobFailed) with { Severity = AlertSeverity.Warning };
        var worse = Rule("broken", AlertTrigger.RpoBroken) with { Severity = AlertSeverity.Critical };
        _world.Settings = _world.Settings with { Rules = [mild, worse] };
        _world.See(Failed());
        _world.Deliver();
    }

    private AlertMessage Closing => Assert.Single(_world.Sent, one => one.Message.Kind == "closed").Message;

    [Fact]
    public void An_alert_is_resolved_when_its_condition_has_become_good()
    {
        _world.See();

        Assert.Null(Closing.Outcome);
        Assert.Contains("resolved", Closing.Hint);
    }

    [Fact]
    public void An_alert_that_a_worse_one_replaces_says_so()
    {
        _world.See(Failed() with { Trigger = AlertTrigger.RpoBroken });

        Assert.Equal(("replaced", AlertOutcome.Replaced.Hint), (Closing.Outcome, Closing.Hint));
    }

    [Fact]
    public void An_alert_whose_subject_was_deleted_says_so()
    {
        _world.Settings = _world.Settings with { IsDeleted = subject => subject == "job:nightly" };

        _world.See();

        Assert.Equal(("deleted", AlertOutcome.Deleted.Hint), (Closing.Outcome, Closing.Hint));
    }

    [Fact]
    public void The_history_has_the_outcome_until_the_alert_opens_again()
    {
        _world.Tell(new AlertInput.Observed(Source, []) { OutcomeOf = _ => AlertOutcome.Accepted });
        Assert.Equal("accepted", AlertStore.RowOf(_world.Only).Outcome);

        _world.See(Failed());
        Assert.Null(AlertStore.RowOf(_world.Only).Outcome);

        _world.See();
        Assert.Null(AlertStore.RowOf(_world.Only).Outcome);
    }

    [Fact]
    public void During_an_upgrade_the_outcome_is_only_in_the_hint_because_older_nodes_refuse_the_field()
    {
        _world.Settings = _world.Settings with { StoresOutcomes = false };

        _world.Tell(new AlertInput.Observed(Source, []) { OutcomeOf = _ => AlertOutcome.Accepted });

        Assert.Equal((null, AlertOutcome.Accepted.Hint), (Closing.Outcome, Closing.Hint));
        Assert.Null(_world.Only.Outcome);
    }
}
