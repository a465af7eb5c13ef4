using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Reports;
using Row = System.Collections.Generic.Dictionary<string, object?>;

namespace Holdfast.Management.Reports;

/// <summary>A report as one table (RFC 4180). An empty cell does not apply to its row; an unknown value says so.</summary>
internal static partial class ReportCsv
{
    private const string Header =
        "period_start_utc,period_end_utc,section,name,kind,status,succeeded,failed,incomplete,missed,skipped,"
        + "size_bytes,growth_bytes,free_bytes,days_until_full,time_utc,detail,display_name";

    private static readonly string[] Columns = Header.Split(',');

    public static string FileName(SummaryReport report) =>
        string.Create(CultureInfo.InvariantCulture, $"holdfast-report-{report.To.UtcDateTime:yyyy-MM-dd}.csv");

    public static byte[] Write(SummaryReport report)
    {
        // Without the byte order mark, Excel does not read UTF-8.
        var text = new StringBuilder($"\uFEFF{Header}\r\n");
        Section("summary", [report], _ => new() { ["name"] = report.Cluster, ["detail"] = report.Headline });
        Section("warning", report.Warnings, warning => new() { ["detail"] = warning });
        Section("job", report.Jobs, RowOf);
        Section("fleet", report.Fleet, RowOf);
        Section("gap", report.Gaps, RowOf);
        Section("verification", report.Verification, RowOf);
        Section("vault", report.Vaults, RowOf);
        return Encoding.UTF8.GetBytes(text.ToString());

        void Section<T>(string name, IReadOnlyList<T>? items, Func<T, Row> rowOf)
        {
            foreach (var row in items?.Select(rowOf) ?? [new() { ["status"] = ReportText.Unknown }])
            {
                (row["period_start_utc"], row["period_end_utc"], row["section"]) = (report.From, report.To, name);
                text.AppendJoin(',', Columns.Select(column => Cell(row.GetValueOrDefault(column)))).Append("\r\n");
            }
        }
    }

    private static Row RowOf(RunSummary runs) =>
        new()
        {
            ["name"] = runs.Name,
            ["display_name"] = runs.DisplayName ?? runs.Name,
            ["kind"] = runs.Kind,
            ["status"] = runs.Truncated ? "truncated" : null,
            ["succeeded"] = runs.Succeeded,
            ["failed"] = runs.Failed,
            ["incomplete"] = runs.Incomplete,
            ["missed"] = runs.Missed,
            ["skipped"] = runs.Skipped,
            ["time_utc"] = runs.LastSuccess,
            ["detail"] = runs.LastProblem,
        };

    private static Row RowOf(ReportedGap gap) =>
        new()
        {
            ["name"] = gap.Item,
            ["display_name"] = DisplayNames.OfItem(gap.Item),
            ["kind"] = gap.Kind,
            ["status"] = gap.Accepted ? "accepted" : "open",
            ["detail"] = gap.Reason,
        };

    private static Row RowOf(ItemVerification item) =>
        new()
        {
            ["name"] = item.Item,
            ["display_name"] = DisplayNames.OfItem(item.Item),
            ["status"] = item.Status,
            ["time_utc"] = item.At,
        };

    private static Row RowOf(VaultCapacity vault) =>
        new()
        {
            ["name"] = vault.Name,
            ["size_bytes"] = (object?)vault.SizeBytes ?? ReportText.Unknown,
            ["growth_bytes"] = (object?)vault.GrowthBytes ?? ReportText.Unknown,
            ["free_bytes"] = (object?)vault.FreeBytes ?? ReportText.Unknown,
            ["days_until_full"] = (object?)vault.DaysUntilFull ?? vault.Forecast,
            ["time_utc"] = vault.Measured,
            ["detail"] = vault.Note,
        };

    private static string? Cell(object? value) =>
        value switch
        {
            string text => Quote(FormulaStart().Replace(ControlCharacters.EscapeLine(text), "'")),
            DateTimeOffset at => at.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
            _ => Convert.ToString(value, CultureInfo.InvariantCulture),
        };

    private static string Quote(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    // Also after a semicolon: where that separates lists, a spreadsheet splits the line there despite the quotes.
    // The plain end of a path, as in /srv/a;-old, cannot be a formula and stays as it is.
    [GeneratedRegex("""(?:^|(?<=;)(?![-+@][\w./@ -]*\w$))(?=[\s"]*[-=+@\uFF0D\uFF1D\uFF0B\uFF20])""")]
    private static partial Regex FormulaStart();
}
