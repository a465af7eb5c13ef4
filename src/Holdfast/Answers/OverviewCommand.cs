using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Status;

namespace Holdfast.Cli.Answers;

/// <summary><c>holdfast status</c></summary>
internal static class OverviewCommand
{
    public static Verb Create() =>
        new Verb("status", "Show what runs, what is protected and what needs attention.", "holdfast status").Does(
            async (run, stop) =>
                run.Report.Result(await StatusScreen.ReadAsync(run.Agent, stop), status =>
                    run.Report.Line(string.Join('\n', StatusScreen.Lines(status)))
                )
        );
}
