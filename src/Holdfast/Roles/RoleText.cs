using Holdfast.Cli.Logs;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary>What several views of a role share.</summary>
internal static class RoleText
{
    public static void WriteHeading(RoleSummary role, Report report)
    {
        var owner = role.Owner is null ? "" : $" on {report.Palette.Bold(role.Owner)}";
        report.Line($"Role {report.Palette.Bold(role.Name)}: {report.Palette.State(Phrases.StateOf(role))}{owner}, epoch {role.Epoch}, desired state {Phrases.Word(role.Desired)}");
        if (role.Reason.Length > 0) TextWrap.Write(report.Out, role.Reason, report.Width, indent: 2);
        foreach (var problem in role.ServiceProblems ?? [])
            TextWrap.Write(report.Out, $"! {problem.Message} {problem.Hint}", report.Width, indent: 2, hang: 2);
        LastOutputText.Write(role, report.Out);
    }

    public static void WriteHistory(IReadOnlyList<Decision> history, Report report)
    {
        if (history.Count == 0) return;

        report.Line();
        report.Line(report.Palette.Bold("History"));
        var table = new TextTable("TIME", "EPOCH", "NODE", "CHANGE", "REASON");
        foreach (var decision in history)
        {
            table.Row(Phrases.Instant(decision.At), decision.Epoch.ToString(), Phrases.OrNothing(decision.Owner?.Value), $"{Phrases.Word(decision.Kind)}", decision.Because.Sentence);
        }
        table.Write(report.Out, report.Palette, report.Width);
    }
}
