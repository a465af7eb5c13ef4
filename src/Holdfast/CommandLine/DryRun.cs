using System.CommandLine;
using Holdfast.Cli.Client;

namespace Holdfast.Cli.CommandLine;

/// <summary><c>--dry-run</c>, and its output for commands that have no plan format of their own.</summary>
internal static class DryRun
{
    public const string OptionName = "--dry-run";

    public static Option<bool> Option() =>
        new(OptionName) { Description = "Show what would happen, and change nothing." };

    public static void Show(Invocation run, params IEnumerable<string> effects) =>
        run.Report.Result(new DryRunResult(DryRun: true, [.. effects]), CliJson.Printed.DryRunResult, result =>
        {
            foreach (var effect in result.Effects)
                run.Report.Line(run.Report.Name(effect));
            run.Report.Line("Dry run: nothing was changed.");
        });

    /// <summary>One line that lists the names, or no line if there are none.</summary>
    public static string[] List(string label, IEnumerable<string> names) =>
        string.Join(", ", names) is { Length: > 0 } list ? [$"{label}: {list}."] : [];
}
