using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Vault.Browsing;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast diff SNAPSHOT SNAPSHOT</c></summary>
internal static class SnapshotDifferences
{
    public static async Task ShowAsync(Invocation run, VaultAccess access, string first, string second, bool metadata, CancellationToken cancellationToken)
    {
        await using var opened = await access.OpenAsync(run, cancellationToken);
        var browser = new SnapshotBrowser(await opened.LockedAsync(cancellationToken), run.Report.Warn, run.Surroundings.Time);
        var counts = new Dictionary<DifferenceKind, int>();
        var filter = await SnapshotChoiceOptions.WithClusterAsync(
            run, SnapshotSelection.Any(run.Surroundings.Time), isNeeded: true, cancellationToken);
        await foreach (var difference in browser.CompareAsync(first, second, metadata, filter, cancellationToken))
        {
            counts[difference.Kind] = counts.GetValueOrDefault(difference.Kind) + 1;
            if (run.Json) run.Report.JsonLine(difference.ToLine(), BrowsingJson.Default.DifferenceLine);
            else run.Report.Line(Line(run.Report.Palette, difference.Kind, run.Report.Name(difference.Path)));
        }

        run.Report.Line($"{counts.GetValueOrDefault(DifferenceKind.Added)} added, {counts.GetValueOrDefault(DifferenceKind.Removed)} removed, {counts.GetValueOrDefault(DifferenceKind.Modified) + counts.GetValueOrDefault(DifferenceKind.Type) + counts.GetValueOrDefault(DifferenceKind.Metadata)} changed.");
    }

    private static string Line(Palette palette, DifferenceKind kind, string path) => kind switch
    {
        DifferenceKind.Added => palette.Added("+    " + path),
        DifferenceKind.Removed => palette.Removed("-    " + path),
        DifferenceKind.Modified => palette.Changed("M    " + path),
        DifferenceKind.Type => palette.Changed("T    " + path),
        _ => palette.Changed("U    " + path),
    };
}
