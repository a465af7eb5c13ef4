using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>Decides which channels receive the alerts of a rule. See ADR 52.</summary>
/// <param name="channels">The names of the existing channels, oldest first.</param>
internal sealed class AlertRouting(ImmutableArray<string> channels)
{
    /// <summary>Gets what <c>admins</c> means in a rule: the channel of that name, or else the first one.</summary>
    public string? DefaultChannel =>
        channels.Contains(DefaultAlertRules.Channel) ? DefaultAlertRules.Channel : channels.FirstOrDefault();

    /// <summary>The existing channels that a rule notifies in any escalation step.</summary>
    public ImmutableArray<string> ChannelsOf(AlertRule rule) =>
        Resolve(rule.Escalation.SelectMany(step => step.Channels));

    /// <summary>The channels to notify when an alert reaches an escalation step.</summary>
    public IEnumerable<string> Recipients(AlertRule rule, int step, AlertSignal signal)
    {
        // A policy's channels replace the first step, but a misspelled or deleted one must not silence the alert.
        if (step == 0 && Resolve(signal.Channels) is { IsEmpty: false } ofPolicy)
            return ofPolicy;

        // A channel cannot report its own failure. If the rule has no other channel, the next existing one does.
        return ChannelsOf(rule) is [var only] && !IsOther(only)
            ? channels.Where(IsOther).Take(1)
            : Resolve(rule.Escalation[step].Channels).Where(IsOther);

        bool IsOther(string channel) => signal.Subject != AlertOutbox.SubjectOf(channel);
    }

    /// <summary>Why an escalation step of an enabled rule has no working channel, or null if all have one.</summary>
    /// <param name="failing">The last delivery error of each failing channel.</param>
    public string? ProblemOf(AlertRule rule, IReadOnlyDictionary<string, string> failing)
    {
        var step = rule.Escalation.FirstOrDefault(step => Resolve(step.Channels).All(failing.ContainsKey));
        if (rule.Disabled || step is null)
            return null;
        if (channels.IsEmpty)
            return "No alert channel is configured.";
        return Resolve(step.Channels) is [var channel, ..]
            ? $"Channel {channel} is failing: {failing[channel]}."
            : $"Channel {step.Channels[0]} does not exist.";
    }

    private ImmutableArray<string> Resolve(IEnumerable<string> names) =>
        [
            .. names
                .Select(name => name == DefaultAlertRules.Channel ? DefaultChannel ?? name : name)
                .Intersect(channels),
        ];
}
