using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>Decides which channels receive the alerts of a rule. See ADR 52.</summary>
internal sealed class AlertRouting(AlertSettings settings)
{
    /// <summary>Gets what <c>admins</c> means in a rule: the channel of that name, or else the first one.</summary>
    public string? DefaultChannel =>
        Channels.Contains(DefaultAlertRules.Channel) ? DefaultAlertRules.Channel : Channels.FirstOrDefault();

    private ImmutableArray<string> Channels => settings.Channels;

    /// <summary>The existing channels that a rule notifies in any escalation step.</summary>
    public ImmutableArray<string> ChannelsOf(AlertRule rule) =>
        [.. rule.Escalation.SelectMany((_, step) => ChannelsOf(rule, step)).Distinct()];

    /// <summary>The channels to notify when an alert reaches an escalation step.</summary>
    public IEnumerable<string> Recipients(AlertRule rule, int step, AlertSignal signal)
    {
        // A policy's channels replace the first step, but a misspelled or deleted one must not silence the alert.
        if (step == 0 && Resolve(signal.Channels, rule.Severity) is { IsEmpty: false } ofPolicy)
            return ofPolicy.Union(Subscribers(rule.Severity));

        // A channel cannot report its own failure. If the rule has no other channel, the next existing one does.
        return signal.Trigger == AlertTrigger.ChannelFailing && !ChannelsOf(rule).Any(IsOther)
            ? Channels.Where(IsOther).Take(1)
            : ChannelsOf(rule, step).Where(IsOther);

        bool IsOther(string channel) => signal.Subject != AlertOutbox.SubjectOf(channel);
    }

    /// <summary>Why an escalation step of an enabled rule has no working channel, or null if all have one.</summary>
    /// <param name="failing">The last delivery error of each failing channel.</param>
    public string? ProblemOf(AlertRule rule, IReadOnlyDictionary<string, string> failing)
    {
        var (index, step) = rule
            .Escalation.Index()
            .FirstOrDefault(item => ChannelsOf(rule, item.Index).All(failing.ContainsKey));
        if (rule.Disabled || step is null)
            return null;
        if (Channels.IsEmpty)
            return "No alert channel is configured.";
        if (ChannelsOf(rule, index) is [var channel, ..])
            return $"Channel {channel} is failing: {failing[channel]}.";
        return step.Channels[0] == DefaultAlertRules.Channel
            ? $"The default channel, {DefaultChannel}, receives only alerts of a higher severity."
            : $"Channel {step.Channels[0]} does not exist.";
    }

    private ImmutableArray<string> ChannelsOf(AlertRule rule, int step) =>
        [.. Resolve(rule.Escalation[step].Channels, rule.Severity).Union(step == 0 ? Subscribers(rule.Severity) : [])];

    private IEnumerable<string> Subscribers(AlertSeverity severity) =>
        Channels.Where(channel => MinSeverityOf(channel) <= severity);

    private ImmutableArray<string> Resolve(IEnumerable<string> names, AlertSeverity severity)
    {
        // A pager for critical alerts must not get warnings just because it was added first.
        string[] byDefault = DefaultChannel is not { } first || MinSeverityOf(first) > severity ? [] : [first];
        return
        [
            .. names.SelectMany(name => name == DefaultAlertRules.Channel ? byDefault : [name]).Intersect(Channels),
        ];
    }

    private AlertSeverity? MinSeverityOf(string channel) =>
        settings.MinSeverities.TryGetValue(channel, out var severity) ? severity : null;
}
