using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>
/// Reports backups that miss their vault until an update is confirmed. Existing rules know the trigger.
/// </summary>
internal static class MisdirectedJobs
{
    public const string Source = "misdirected-jobs";

    public static ImmutableArray<AlertSignal> Of(IEnumerable<(Policy Policy, JobReconciliation Changes)> policies) =>
        [
            .. from one in policies
            where !one.Policy.Suspended && !one.Changes.Misdirected.IsEmpty
            select new AlertSignal
            {
                Trigger = AlertTrigger.JobMissed,
                Subject = $"policy:{one.Policy.Name}/unconfirmed",
                Related = [$"policy:{one.Policy.Name}"],
                Sentence = $"Policy {one.Policy.Name} has a change that waits for confirmation.",
                Because = PolicyStatusRules.DescribeMisdirected(one.Changes.Misdirected[0]),
                Hint = $"Review it, and confirm it with 'holdfast policy confirm {one.Policy.Name}'.",
                Channels = one.Policy.AlertChannels,
            },
        ];
}
