using System.Text;
using Holdfast.Contracts.Coverage;
using static Holdfast.Management.Api.MetricsText;

namespace Holdfast.Management.Coverage;

internal static class CoverageMetrics
{
    /// <param name="report">Null while coverage is unknown.</param>
    public static void Write(StringBuilder text, CoverageReport? report)
    {
        Family(text, "holdfast_coverage_known", "Whether coverage could be evaluated.", [("", report is null ? 0 : 1)]);
        if (report is null)
            return;

        Family(
            text,
            "holdfast_coverage_open_gaps",
            "Gaps that are neither closed nor accepted.",
            [("", report.Summary.OpenGaps)]
        );
        Family(
            text,
            "holdfast_coverage_gap",
            "A gap of an item.",
            from item in report.Items
            from gap in item.Gaps
            select ($"{LabelsOf(item)},gap=\"{gap.Kind}\",state=\"{(gap.Accepted is null ? "open" : "accepted")}\"", 1d)
        );
        PerItem("holdfast_coverage_protected", "Whether an item has no gap.", item => item.Protected ? 1 : 0);
        PerItem("holdfast_coverage_copies", "Vaults with a usable restore point of an item.", item =>
            item.Copies.Count
        );
        PerItem(
            "holdfast_coverage_restore_point_timestamp_seconds",
            "Time of the newest usable restore point of an item.",
            item => item.RestorePoint?.ToUnixTimeSeconds()
        );

        void PerItem(string name, string help, Func<CoverageItem, double?> measure) =>
            Family(
                text,
                name,
                help,
                from item in report.Items
                let value = measure(item)
                where value is not null
                select (LabelsOf(item), value!.Value)
            );
    }

    private static string LabelsOf(CoverageItem item) => $"kind=\"{item.Kind}\",name=\"{Label(item.Name)}\"";
}
