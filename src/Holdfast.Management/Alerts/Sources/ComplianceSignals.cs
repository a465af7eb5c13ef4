using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>What the compliance report has to say: source <see cref="Source"/>.</summary>
public static class ComplianceSignals
{
    /// <summary>The name of the source.</summary>
    public const string Source = "compliance";

    /// <summary>What policies ask for and is not so.</summary>
    /// <param name="things">The report. One whose state is unknown is said again as it was last (<paramref name="open"/>): nobody knows that it is over.</param>
    /// <param name="unjudged">The policies whose things could not all be found: nobody knows whether what is not in the report is over.</param>
    /// <param name="open">The alerts that are open now.</param>
    /// <param name="channelsOf">The channels that a policy names.</param>
    /// <param name="now">The wall clock.</param>
    public static ImmutableArray<AlertSignal> Of(IReadOnlyCollection<ThingCompliance> things, IReadOnlySet<string> unjudged, IEnumerable<Alert> open, Func<string, ImmutableArray<string>> channelsOf, DateTimeOffset now)
    {
        var before = open.Where(alert => alert.Source == Source && alert.Holds).ToLookup(alert => (alert.Signal.Trigger, alert.Signal.Subject), alert => alert.Signal);
        var signals = ImmutableArray.CreateBuilder<AlertSignal>();
        foreach (var thing in things)
        {
            // Without an RPO the state stays unknown, and a snapshot is all that can close the alert.
            var rpoState = thing is { State: ComplianceState.Unknown, RpoSeconds: null, AgeSeconds: not null } ? ComplianceState.Met : thing.State;
            Say(AlertTrigger.RpoBroken, rpoState, () => Signal(
                thing, AlertTrigger.RpoBroken, $"The RPO of {thing.DisplayName} is not met in policy {thing.Policy}.",
                thing.Sentence, thing.Hint ?? "Run a backup now.", thing.AgeSeconds));
            Say(AlertTrigger.RtoBroken, thing.RtoState, () => Signal(thing, AlertTrigger.RtoBroken, $"The RTO of {thing.DisplayName} would not be met.", thing.Sentence, "Use a faster vault, split the item into smaller ones, or raise the RTO.", thing.RtoSeconds));
            Say(AlertTrigger.VerificationOld, thing.ProofState, () => Proof(thing, isOverdue: true));
            // Rules with a threshold of their own judge by the number, whatever the policy allows.
            if (thing.ProofState != ComplianceState.Broken && thing.LastProof is not null) signals.Add(Proof(thing, isOverdue: false));

            void Say(AlertTrigger trigger, ComplianceState state, Func<AlertSignal> say)
            {
                if (state == ComplianceState.Broken) signals.Add(say());
                else if (state == ComplianceState.Unknown && before[(trigger, SubjectOf(thing))].FirstOrDefault() is { } last) signals.Add(last);
            }
        }

        var said = things.Select(SubjectOf).ToHashSet(StringComparer.Ordinal);
        signals.AddRange(before.SelectMany(same => same).Where(signal => !said.Contains(signal.Subject) && unjudged.Any(policy => signal.Related.Contains($"policy:{policy}"))));
        return signals.ToImmutable();

        AlertSignal Proof(ThingCompliance thing, bool isOverdue) => Signal(thing, AlertTrigger.VerificationOld,
            thing.LastProof is { } last ? $"The last restore verification of {thing.DisplayName} is {Words.Span(now - last)} old." : $"No restore of {thing.DisplayName} has been verified.", thing.Sentence,
            "Find its verification job with 'holdfast job list' and run it.", thing.LastProof is { } at ? (now - at).TotalSeconds : null) with { IsOverdue = isOverdue };

        AlertSignal Signal(ThingCompliance thing, AlertTrigger trigger, string sentence, string because, string hint, double? value) => new()
        {
            Trigger = trigger, Subject = SubjectOf(thing), Related = [$"policy:{thing.Policy}"], Sentence = sentence, Because = because, Hint = hint, Value = value, Channels = channelsOf(thing.Policy),
        };
    }

    /// <summary>Why an item has no signal any more; null if it now meets the objective.</summary>
    public static AlertOutcome? OutcomeOf(AlertSignal signal, IEnumerable<ThingCompliance> things) =>
        things.FirstOrDefault(thing => SubjectOf(thing) == signal.Subject) switch
        {
            null => AlertOutcome.Deleted,
            { Overdue: true, RpoSeconds: null } when signal.Trigger == AlertTrigger.RpoBroken => AlertOutcome.Deleted,
            _ => null,
        };

    private static string SubjectOf(ThingCompliance thing) => $"thing:{thing.Key}/{thing.Policy}";
}
