using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Answers;

/// <summary><c>holdfast doctor</c></summary>
internal static class DoctorCommand
{
    public static Verb Create()
    {
        var all = new Option<bool>("--all", "-a") { Description = "Also show checks that passed." };
        var repair = new Option<bool>("--repair") { Description = "Fix services that use the node's host name instead of their role's network name. Restarts those services." };
        return new Verb("doctor", "Run health checks on every node. Covers connectivity, ports, MTU, clocks, versions, disks, the cluster store, timing, certificates and names. Exits with 4 if it finds a problem.", "holdfast doctor", "holdfast doctor --all", "holdfast doctor --repair") { all, repair }
            .Does(async (run, cancellationToken) =>
            {
                var report = await run.Agent.CallAsync(ClusterApi.Doctor, cancellationToken);
                run.Report.Result(report, told => Write(told, run.Get(all), run.Report));
                foreach (var resource in run.Get(repair) ? report.Findings.Select(finding => finding.Repair?.Split('/')).OfType<string[]>() : [])
                    run.Report.Line((await run.Agent.CallAsync(RoleApi.UseNetworkName.At(resource[0], resource[1]), cancellationToken)).Message);
                return (int)(report.Works ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    private static void Write(DoctorReport doctor, bool all, Report report)
    {
        var shown = doctor.Findings.Where(finding => all || finding.Level != FindingLevel.Ok).ToList();
        if (shown.Count > 0)
        {
            var table = new TextTable("NODE", "CHECK", "", "FINDING");
            foreach (var finding in shown) table.Row(finding.Node, finding.Check, Phrases.Word(finding.Level), finding.Do is null ? finding.What : $"{finding.What} {finding.Do}");
            table.Write(report.Out, report.Palette, report.Width);
            report.Line();
        }

        var good = doctor.Findings.Count(finding => finding.Level == FindingLevel.Ok);
        report.Line($"{Phrases.Count(doctor.Findings.Count(finding => finding.Level == FindingLevel.Problem), "problem", "problems")}, {Phrases.Count(doctor.Findings.Count(finding => finding.Level == FindingLevel.Warning), "warning", "warnings")}; {good} passed.");
    }
}
