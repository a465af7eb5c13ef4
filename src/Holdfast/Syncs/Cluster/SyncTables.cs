using System.Globalization;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Syncs;
using Holdfast.Protection.Reporting;

namespace Holdfast.Cli.Syncs;

/// <summary>The text that several cluster sync commands print.</summary>
internal static class SyncTables
{
    public static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Prints a list of files that may have been cut at a limit. Paths are copied, so none wraps.</summary>
    public static void Write(Report report, string[] headings, IEnumerable<string[]> rows, long total, string empty)
    {
        var table = new TextTable(headings);
        var shown = 0;
        foreach (var row in rows)
        {
            table.Row([.. row.Select(NameText.ForPeople)]);
            shown++;
        }

        if (shown == 0)
            report.Line(empty);
        else
            table.Write(report.Out, report.Palette, int.MaxValue);
        if (shown > 0 && total > shown)
            report.Line($"Showing {shown} of {total}.");
    }

    public static void Write(Report report, HeldChange held)
    {
        report.Line(held.Message);
        foreach (var path in held.Paths)
            report.Line($"  {NameText.ForPeople(path)}");
        if (held.Paths.Count > 0 && held.Deletions + held.Overwrites - held.Paths.Count is > 0 and var rest)
            report.Line($"  and {rest} more");
    }

    public static string Describe(SyncFailureInfo failure)
    {
        var subject = failure.Path == "." ? $"Endpoint {failure.Endpoint}" : $"{failure.Path} at {failure.Endpoint}";
        return NameText.ForPeople($"{subject}: {failure.Message} [{failure.Code}]");
    }

    /// <summary>Warns of each problem in a list that may have been cut at a limit.</summary>
    public static void Warn(Report report, IReadOnlyList<SyncFailureInfo> failures, long total = 0)
    {
        foreach (var failure in failures)
            report.Warn(Describe(failure));
        if (total > failures.Count)
            report.Warn($"Showing {failures.Count} of {total} problems.");
    }
}
