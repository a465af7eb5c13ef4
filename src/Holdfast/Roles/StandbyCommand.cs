using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role standby</c></summary>
internal static class StandbyCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        return new Verb("standby", "Show a role's standby nodes and estimated failover times.", "holdfast role standby web") { role }
            .Does((run, cancellationToken) => run.ShowAsync(RoleApi.ListStandbys.At(run.Get(role)), all => Write(all, run.Report), cancellationToken));
    }

    private static void Write(IReadOnlyList<Standby> standbys, Report report)
    {
        if (standbys.Count == 0)
        {
            report.Line("The role has no other possible owner.");
            return;
        }
        var table = new TextTable("NODE", "NEXT", "MONITORING", "FAILOVER", "REASON");
        foreach (var standby in standbys)
        {
            table.Row(standby.Node, standby.WouldWin ? "yes" : "no", Phrases.OrNothing(standby.Monitoring), Phrases.Milliseconds(standby.ExpectedTakeoverMs), standby.Reason);
        }
        table.Write(report.Out, report.Palette, report.Width);
    }
}
