using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Coverage;

/// <summary>Turns open gaps into alert signals. Pure.</summary>
internal static class CoverageSignals
{
    public const string Source = "coverage";
    public const string Prefix = "coverage:";

    /// <summary>The record format that can store the trigger <c>coverage-gap</c>.</summary>
    public const int SinceFormat = 3;

    /// <summary>One lost vault opens a gap for every item, which must not use up the limit on all alerts.</summary>
    public const int MaxSignals = 50;

    /// <param name="open">The subjects that have an alert. They keep it.</param>
    /// <param name="hasOwnTrigger">False while a node of an earlier release may have to read the alert.</param>
    public static ImmutableArray<AlertSignal> Of(CoverageReport report, IReadOnlySet<string> open, bool hasOwnTrigger)
    {
        var trigger = hasOwnTrigger ? AlertTrigger.CoverageGap : AlertTrigger.JobFailed;
        var signals = (
            from item in report.Items
            from gap in item.Gaps
            where gap.Accepted is null && item.Kind != Fleet.FleetCoverage.Kind
            let subject = $"{Prefix}{item.Id}/{gap.Kind}"
            orderby open.Contains(subject) descending
            select new AlertSignal
            {
                Trigger = trigger,
                Subject = subject,
                Related =
                    item.Role is not null ? [$"role:{item.Role}"]
                    : item.Node is not null ? [$"node:{item.Node}"]
                    : [],
                Sentence = $"{DisplayNames.OfItem(item.Id)} {Describe(gap.Kind)}.",
                Because = gap.Reason,
                Hint = "Run 'holdfast coverage' to see how to close the gap.",
            }
        ).ToList();
        if (signals.Count <= MaxSignals)
            return [.. signals];

        return
        [
            .. signals.Take(MaxSignals),
            new AlertSignal
            {
                Trigger = trigger,
                Subject = $"{Prefix}more",
                Sentence = $"Backup coverage has {signals.Count} open gaps.",
                Because = $"Only {MaxSignals} gaps get their own alert.",
                Hint = "Run 'holdfast coverage' to list them all.",
            },
        ];
    }

    /// <summary>Why a gap has no signal any more; null if it has closed.</summary>
    /// <param name="acceptedLosses">The items of which restore points were given up.</param>
    public static AlertOutcome? OutcomeOf(
        AlertSignal signal,
        CoverageReport report,
        IReadOnlySet<string>? acceptedLosses = null
    )
    {
        // The summaries of several gaps name no item.
        if (signal.Subject.LastIndexOf('/') is not (> 0 and var end))
            return null;
        var (id, kind) = (signal.Subject[Prefix.Length..end], signal.Subject[(end + 1)..]);
        if (report.Items.FirstOrDefault(item => item.Id == id) is not { } item)
            return AlertOutcome.Deleted;

        if (kind == CoverageGap.PointMissing && acceptedLosses?.Contains(id) == true)
            return AlertOutcome.Accepted;

        // Without a restore point, the other gaps are not reported.
        var gap = item.Gaps.FirstOrDefault(gap => gap.Kind == kind || gap.Kind == CoverageGap.NoRestorePoint);
        return gap is null ? null
            : gap.Accepted is null ? AlertOutcome.Replaced
            : AlertOutcome.Accepted;
    }

    private static string Describe(string kind) =>
        kind switch
        {
            CoverageGap.NoRestorePoint => "has no usable restore point",
            CoverageGap.RpoMissed => "has no restore point within its RPO",
            CoverageGap.VolumeMissing => "lacks a volume in its newest backup",
            CoverageGap.CheckFailed => "has backups in a damaged vault",
            CoverageGap.SuspectChange => "has changed as if it had been encrypted",
            CoverageGap.DataDropped => "has data that its backups no longer save",
            CoverageGap.PointMissing => "has lost restore points that were removed outside Holdfast",
            CoverageGap.LogGap => "has a gap in its log, so its latest commits cannot be restored",
            CoverageGap.VerificationFailed => "failed its test restore",
            _ => "has no recent copy off its node",
        };
}
