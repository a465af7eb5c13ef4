using Holdfast.Contracts.Formatting;

namespace Holdfast.Contracts.Reports;

/// <summary>A report as plain text. It has no columns, because mail clients use proportional fonts.</summary>
public static class ReportText
{
    public const string Unknown = "unknown";
    private const int WarningDays = 30;

    public static string Headline(SummaryReport report)
    {
        List<RunSummary> runs = [.. report.Jobs ?? [], .. report.Fleet ?? []];
        var failed = report.Verification?.Count(item => item.Status == ItemVerification.Failed) ?? 0;
        var filling = report.Vaults.Count(vault => vault.DaysUntilFull < WarningDays);
        var unmeasured = report.Vaults.Count(vault => vault.SizeBytes is null);
        return Join(
            report.Jobs is null ? "runs unknown" : Counts(runs),
            report.Gaps is { } gaps
                ? Plural.Of(gaps.Count(gap => !gap.Accepted), "open coverage gap")
                : "coverage unknown",
            failed > 0 ? Plural.Of(failed, "failed verification") : null,
            filling > 0 ? $"{Plural.Of(filling, "vault")} full within {WarningDays} days" : null,
            unmeasured > 0 ? $"{Plural.Of(unmeasured, "vault")} not measured" : null,
            report.Warnings.Count > 0 ? "report incomplete" : null
        );
    }

    /// <param name="maxRows">The limit for each section.</param>
    public static IEnumerable<string> Lines(SummaryReport report, int maxRows = int.MaxValue)
    {
        List<string> lines =
        [
            $"Cluster {report.Cluster}, {Phrases.Instant(report.From)} to {Phrases.Instant(report.To)}",
            report.Headline,
        ];
        if (report.Warnings.Count > 0)
            Section("Missing from this report", report.Warnings, warning => warning);
        Section("Job runs", report.Jobs, Describe);
        if (report.Fleet is not [])
            Section("Fleet backups", report.Fleet, Describe);
        Section("Coverage gaps", report.Gaps, gap =>
            $"{gap.DisplayName}{(gap.Accepted ? " (accepted)" : "")}: {gap.Reason}"
        );
        Section("Verification", report.Verification, Describe);
        Section("Vaults", report.Vaults, Describe);
        return lines.Select(ControlCharacters.EscapeLine);

        void Section<T>(string title, IReadOnlyList<T>? rows, Func<T, string> describe)
        {
            lines.AddRange("", title);
            if (rows is null or [])
                lines.Add(rows is null ? $"  {Unknown}" : "  none");
            else
                lines.AddRange(rows.Take(maxRows).Select(row => $"  - {describe(row)}"));
            if (rows?.Count > maxRows)
                lines.Add($"  The CSV file has {rows.Count - maxRows} more.");
        }
    }

    private static string Describe(RunSummary runs) =>
        $"{runs.DisplayName ?? runs.Name}: {Counts([runs])}."
        + (runs.LastProblem is { } problem ? $" Last problem: {problem}" : "");

    private static string Describe(ItemVerification item) =>
        $"{item.DisplayName}: {item.Status}" + (item.At is { } at ? $" at {Phrases.Instant(at)}" : "");

    private static string Describe(VaultCapacity vault) =>
        $"{vault.Name}: size {Size(vault.SizeBytes)}, growth {Size(vault.GrowthBytes)}, free {Size(vault.FreeBytes)}"
        + (vault.Measured is { } at ? $", measured at {Phrases.Instant(at)}. " : ". ")
        + $"Time until full: {vault.Forecast}. {vault.Note}".TrimEnd();

    private static string Counts(List<RunSummary> runs)
    {
        var bound = runs.Exists(one => one.Truncated) ? "at least " : "";
        return Join(
            $"{bound}{Plural.Of(runs.Sum(one => one.Succeeded), "run")} succeeded",
            $"{runs.Sum(one => one.Failed)} failed",
            IfAny(runs.Sum(one => one.Incomplete), "incomplete"),
            IfAny(runs.Sum(one => one.Missed), "missed"),
            IfAny(runs.Sum(one => one.Skipped), "skipped")
        );

        static string? IfAny(int count, string outcome) => count > 0 ? $"{count} {outcome}" : null;
    }

    private static string Size(long? bytes) =>
        bytes switch
        {
            null => Unknown,
            < 0 => $"-{SizeText.Format(-bytes)}",
            _ => SizeText.Format(bytes),
        };

    private static string Join(params string?[] parts) => string.Join(", ", parts.OfType<string>());
}
