using Holdfast.Contracts.Alerts;
using Holdfast.Management.Feed;

namespace Holdfast.Management.Alerts;

/// <summary>Finds out for how long time alone opens and closes none of a source's alerts. Pure.</summary>
internal static class AlertDeadline
{
    /// <param name="signalsAfter">What the source will see after some time, if no input changes.</param>
    public static TimeSpan Pause(
        IEnumerable<AlertSignal> signals,
        Func<TimeSpan, IEnumerable<AlertSignal>> signalsAfter,
        IEnumerable<AlertRule> rules,
        TimeSpan shortest
    )
    {
        var byTrigger = rules.ToLookup(rule => rule.Trigger);
        var present = AlertsOf(signals).ToHashSet();
        return Lookahead.Pause(pause => present.SetEquals(AlertsOf(signalsAfter(pause))), shortest);

        IEnumerable<(string Rule, string Subject)> AlertsOf(IEnumerable<AlertSignal> seen) =>
            from signal in seen
            from rule in byTrigger[signal.Trigger]
            where AlertThreshold.Applies(rule, signal)
            select (rule.Name, signal.Subject);
    }
}
