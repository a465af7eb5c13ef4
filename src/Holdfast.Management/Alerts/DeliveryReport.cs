using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>Tells users where alerts are delivered, and where they are not.</summary>
internal sealed class DeliveryReport(AlertSettings settings, AlertState state)
{
    private readonly AlertRouting _routing = new(settings);

    /// <summary>Gets the enabled rules that have no working channel.</summary>
    public ImmutableArray<AlertRule> UndeliverableRules =>
        [.. settings.Rules.Select(Annotate).Where(rule => rule.Problem is not null)];

    /// <summary>Gets a warning about those rules, or null if there are none.</summary>
    public string? Warning =>
        UndeliverableRules switch
        {
            [] => null,
            [var rule] => $"Alert rule {rule.Name} has no working channel. {rule.Problem}",
            var rules => $"{rules.Length} alert rules have no working channel. {rules[0].Problem}",
        };

    /// <summary>Gets a sentence that names the default channel, or null if there is no channel.</summary>
    public string? DefaultChannelNotice =>
        _routing.DefaultChannel is { } name ? $"The default channel is {name}." : null;

    /// <summary>Fills in the read-only fields of a rule.</summary>
    public AlertRule Annotate(AlertRule rule) =>
        rule with
        {
            DeliversTo = _routing.ChannelsOf(rule),
            Problem = _routing.ProblemOf(rule, state.Failing),
        };

    /// <summary>Fills in the read-only fields of a channel.</summary>
    public AlertChannel Annotate(AlertChannel channel) =>
        channel with
        {
            IsDefault = channel.Name == _routing.DefaultChannel,
            Problem = state.Failing.GetValueOrDefault(channel.Name),
        };

    /// <summary>A sentence that says how many enabled rules notify a channel.</summary>
    public string UsageOf(string channel) =>
        settings.Rules.Count(rule => !rule.Disabled && _routing.ChannelsOf(rule).Contains(channel)) switch
        {
            0 => "No alert rule uses it; choose the severity that it receives (--severity), or add it to a rule.",
            1 => "It receives the alerts of 1 rule.",
            var count => $"It receives the alerts of {count} rules.",
        };
}
