using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Answers;

/// <summary><c>holdfast can-i-reboot</c></summary>
internal static class CanRebootCommand
{
    public static Verb Create()
    {
        var node = Arguments.Node();
        return new Verb("can-i-reboot", "Check whether a node can be rebooted without an outage. Shows which roles would move or lose redundancy. Exits with 4 if it cannot.", "holdfast can-i-reboot b") { node }
            .Does(async (run, cancellationToken) =>
            {
                var answer = await run.Agent.CallAsync(NodesApi.CanReboot.At(run.Get(node)), cancellationToken);
                run.Report.Result(answer, told => Write(told, run.Report));
                return (int)(answer.Yes ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    private static void Write(RebootAnswer answer, Report report)
    {
        report.Line(answer.Yes ? $"{report.Palette.Added("Yes")}: all roles stay online. Drain it first: holdfast node drain {answer.Node}" : $"{report.Palette.Removed("No")}.");
        foreach (var reason in answer.Reasons) TextWrap.Write(report.Out, "- " + reason, report.Width, indent: 2, hang: 2);
        if (answer.Moves.Count > 0)
        {
            report.Line();
            OutlookText.Table(answer.Moves).Write(report.Out, report.Palette, report.Width);
        }

        if (answer.LosesRedundancy.Count == 0) return;
        report.Line();
        TextWrap.Write(report.Out, $"While {answer.Node} is down, these roles cannot fail over: {string.Join(", ", answer.LosesRedundancy)}.", report.Width, indent: 0);
    }
}
