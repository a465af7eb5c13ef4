using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Answers;

/// <summary><c>holdfast rehearse</c></summary>
internal static class RehearseCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        var on = Arguments.Text("--on", "The node to test on. The default is the node that the role would fail over to.", "NODE");
        var freeze = Arguments.Text("--freeze", "Include the owner's disks by freezing them for at most this long. The service keeps running, but its writes block. Without this option, those disks and the resources that depend on them are skipped.", "TIME");
        return new Verb("rehearse",
            "Test a role on a standby node without failing over. Starts it in isolation, runs its probes, stops it "
                + "and discards its writes. A systemd service is only compared with the owner's, and its "
                + "configuration is tested. Exits with 4 if a resource fails or differs.",
            "holdfast rehearse web", "holdfast rehearse orders --on b --freeze 5s") { role, on, freeze }
            .Does(async (run, cancellationToken) =>
            {
                var answer = await run.Agent.CallAsync(RoleApi.Rehearse.At(run.Get(role)).With("on", run.Get(on)).With("freeze", run.Get(freeze)), cancellationToken);
                run.Report.Result(answer, told => Write(told, run.Report));
                return (int)(answer.Passed ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    private static void Write(RehearsalAnswer answer, Report report)
    {
        var palette = report.Palette;
        var started = $"started in {Phrases.Milliseconds(answer.StartMs)}"
            + (answer.TakeoverMs is { } takeover ? $"; a failover would take {Phrases.Milliseconds(takeover)}" : "");
        var verdict = answer switch
        {
            { Verdict: RehearsalVerdicts.Differs } => $"{palette.Removed("differs")} from the other nodes",
            { Passed: false } => palette.Removed("failed"),
            { Whole: true } => $"{palette.Added("works")}: {started}",
            { Verdict: RehearsalVerdicts.PartlyTested } =>
                $"{palette.Changed("works, with some resources skipped")}: {started}",
            _ => $"was {palette.Changed("not tested")}: its main resource was not started",
        };
        report.Line($"{answer.Role} on {answer.Node} {verdict}.");
        report.WarnAll(answer.Notes ?? []);
        if (answer.FrozenMs is { } frozen) report.Line($"Writes to its disks were blocked for up to {Phrases.Milliseconds(frozen)}.");
        report.Line();
        var table = new TextTable("RESOURCE", "TYPE", "RESULT", "DURATION", "REASON");
        foreach (var resource in answer.Resources) table.Row(resource.Name, resource.Type, resource.Outcome, Phrases.Milliseconds(resource.TookMs), Phrases.OrNothing(resource.Reason));
        table.Write(report.Out, report.Palette, report.Width);
    }
}
