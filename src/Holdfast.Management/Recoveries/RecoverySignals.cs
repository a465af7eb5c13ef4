using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.Recoveries;

/// <summary>The problems of recoveries as alert signals, one per recovery. Pure.</summary>
internal static class RecoverySignals
{
    public const string Source = "recoveries";

    /// <param name="open">The signals of this source's open alerts. One stays while its recovery is silent.</param>
    /// <param name="hung">The signals of <see cref="HungRecoveries"/>.</param>
    public static ImmutableArray<AlertSignal> Of(
        RecoveryList list,
        IEnumerable<AlertSignal> open,
        params IEnumerable<AlertSignal> hung
    )
    {
        // The management service of the first release cannot read a stored alert with this trigger.
        if (list.Format < RecoveryResources.SinceFormat)
            return [];

        var states = list.Recoveries.ToLookup(SubjectOf, recovery => recovery.State);
        return
        [
            .. list.Recoveries.Where(recovery => recovery.Status?.Problems.Count > 0).Select(SignalOf),
            .. open.Where(IsSilent).Concat(hung).DistinctBy(signal => signal.Subject),
        ];

        bool IsSilent(AlertSignal signal) =>
            states.Contains(signal.Subject)
                ? states[signal.Subject].Contains(RecoveryState.Unknown)
                : list.Warnings.Any(warning => signal.Subject.EndsWith($"@{warning.Node}", StringComparison.Ordinal));
    }

    // The recovery of a role keeps its alert across a failover.
    public static string SubjectOf(RecoveryInfo recovery) =>
        recovery.Role is null ? $"recovery:{recovery.Name}@{recovery.Node}" : $"recovery:{recovery.Name}";

    private static string Headline(RecoveryProblem problem) =>
        problem.Code switch
        {
            "recovery.vault-unavailable" => "cannot reach its vault",
            "recovery.data-damaged" or "restore.file-unavailable" => "cannot read some of its data",
            "recovery.not-pinned" => "is not protected against prune",
            "restore.disk-full" or "overlay.full" => "is out of disk space",
            "overlay.space-low" => "is low on disk space",
            "iscsi.session-read-only" => "refuses the writes of a client",
            "restore.write-failed" => "cannot write to its disk",
            "restore.stop-waiting" => "cannot stop while it is in use",
            "mirror.failed" => "has a failed mirror",
            _ => $"has a problem ({problem.Code})",
        };

    private static AlertSignal SignalOf(RecoveryInfo recovery) =>
        new()
        {
            Trigger = AlertTrigger.RecoveryProblem,
            Subject = SubjectOf(recovery),
            Related = recovery.Role is { } role ? [$"node:{recovery.Node}", $"role:{role}"] : [$"node:{recovery.Node}"],
            Sentence =
                $"The recovery {recovery.Name} on {recovery.Node} "
                + $"{string.Join(" and ", recovery.Status!.Problems.Select(Headline).Distinct())}.",
            Because = string.Join(' ', recovery.Status.Problems.Select(problem => problem.Message)),
            Hint = $"Its clients may wait or get I/O errors. For details: holdfast recovery show {recovery.Id}",
        };
}
