using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Reporting;

namespace Holdfast.DisasterRecovery;

/// <summary>A plan as text for a terminal or a job's log.</summary>
internal static class PlanText
{
    public static IEnumerable<string> Lines(RecoveryPlan plan, DateTimeOffset now) =>
        [
            $"{plan.Title} of cluster {plan.Cluster}",
            .. Section("Snapshots", plan.Snapshots.Select(snapshot => Describe(snapshot, now))),
            .. Section("Overwrites", plan.Overwrites),
            .. Section("Steps", plan.Steps.Select((s, i) => $"{i + 1}. {s.Description}{(s.Done ? " (done)" : "")}")),
            .. Section("Warnings", plan.Warnings),
            .. Section("Blockers", plan.Blockers),
            .. plan.Blockers.Count > 0
                ? []
                : (string[])["", $"Estimated time: {Approximate(TimeSpan.FromSeconds(plan.EstimatedSeconds))}"],
        ];

    public static string Describe(RecoverySnapshot snapshot, DateTimeOffset now) =>
        $"{snapshot.Item}: {(snapshot.ListedId ?? snapshot.Id)[..8]} "
        + ((snapshot.ListedId ?? snapshot.Id) == snapshot.Id ? "" : $"(first saved as {snapshot.Id[..8]}) ")
        + $"from {Phrases.Instant(snapshot.Time)} ({Approximate(now - snapshot.Time)} old), "
        + $"{snapshot.Kind}, {SizeText.Format(snapshot.Bytes)}, host {snapshot.Host}, consistency {snapshot.Consistency ?? "unknown"}";

    /// <summary>The command that resumes a recovery, without its password option.</summary>
    public static string CommandOf(DisasterRecoveryJournal journal)
    {
        var known = DisasterScenarios.All.FirstOrDefault(one => one.Info.Name == journal.Plan.Scenario)?.Info.Options;
        var words =
            from option in known ?? []
            where journal.Options.ContainsKey(option.Name)
            let value = Quote(journal.Options[option.Name])
            select option.Required ? value
            : option.Placeholder is null ? $"--{option.Name}"
            : $"--{option.Name} {value}";
        return string.Join(
            ' ',
            ["holdfast recover", journal.Plan.Scenario, .. words, "--vault", Quote(journal.VaultName ?? journal.Vault)]
        );
    }

    /// <summary>Quotes a word for a shell, if necessary.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || "/._:=@,+-".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string Approximate(TimeSpan span) =>
        span.TotalSeconds < 120 ? $"{Math.Max(0, span.TotalSeconds):0} s"
        : span.TotalMinutes < 120 ? $"{span.TotalMinutes:0} min"
        : span.TotalHours < 48 ? $"{span.TotalHours:0} h"
        : $"{span.TotalDays:0} days";

    private static IEnumerable<string> Section(string title, IEnumerable<string> lines) =>
        lines.ToList() is { Count: > 0 } all
            ? ["", $"{title}:", .. all.Select(line => $"  {NameText.ForPeople(line)}")]
            : [];
}
