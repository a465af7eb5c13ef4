using System.Globalization;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Formatting;

namespace Holdfast.Cli.Coverage;

/// <summary>Prints the coverage report: a table of all items, then each gap with its command.</summary>
internal static class CoverageText
{
    public static void Write(CoverageReport coverage, Report report)
    {
        var table = new TextTable(
            "ITEM",
            "POLICY",
            "RESTORE POINT",
            "CONSISTENCY",
            "VERIFIED",
            "COPIES",
            "OFF NODE",
            "OFF STORAGE",
            "OFF SITE",
            "IMMUTABLE",
            "STATUS"
        );
        foreach (var item in coverage.Items)
        {
            table.Row(
                item.Id,
                item.Policies.Count > 0 ? string.Join(',', item.Policies)
                    : item.Jobs.Count > 0 ? $"(job {item.Jobs[0]})"
                    : Phrases.Nothing,
                item.RestorePoint is { } time ? Phrases.Instant(time) : Phrases.Nothing,
                Phrases.OrNothing(item.Consistency),
                item.LastVerification is { } last
                    ? Phrases.Instant(last.At) + (last.State == "completed" ? "" : $" ({last.State})")
                    : Phrases.Nothing,
                item.Copies.Count.ToString(CultureInfo.InvariantCulture),
                Answer(item.OffNode),
                Answer(item.OffStorage),
                Answer(item.OffSite),
                Answer(item.Immutable),
                item.Unconfirmed ? "unconfirmed"
                    : item.Protected ? "protected"
                    : item.Gaps.All(gap => gap.Accepted is not null) ? "accepted"
                    : "gap"
            );

            string Answer(bool? value) =>
                item.Copies.Count == 0 ? Phrases.Nothing
                : value is null ? "unknown"
                : value.Value ? "yes"
                : "no";
        }

        table.Write(report.Out, report.Palette, report.Width);
        foreach (var item in coverage.Items)
        {
            foreach (var gap in item.Gaps)
            {
                report.Line();
                report.Line(report.Name($"{item.Id}: {gap.Reason}"));
                if (gap.Accepted is { } accepted)
                    report.Line(
                        report.Name($"  Accepted by {accepted.By} on {Phrases.Instant(accepted.At)}: {accepted.Reason}")
                    );
                else
                    report.Line($"  {gap.Command}");
            }
        }

        var summary = coverage.Summary;
        report.Line();
        report.Line(
            $"{summary.Protected} of {Phrases.Count(summary.Items, "item", "items")} protected, "
                + $"{Phrases.Count(summary.OpenGaps, "open gap", "open gaps")}, {summary.AcceptedGaps} accepted."
        );
        var open = coverage.Items.SelectMany(item => item.Gaps).Where(gap => gap.Accepted is null).ToList();
        if (open.Any(gap => gap.Command.Contains("location=LOCATION", StringComparison.Ordinal)))
            report.Line(
                "Replace LOCATION with storage outside the nodes, such as rest:https://HOST:8000/NAME or an NFS mount. "
                    + "Create that vault once, then run this command again."
            );
        if (open.Count > 0)
            report.Line("To accept a gap instead: holdfast coverage accept ITEM --reason TEXT");
        foreach (var notice in coverage.Notices)
            report.Line(report.Name($"Note: {notice}"));
        report.WarnAll(coverage.Warnings);
    }
}
