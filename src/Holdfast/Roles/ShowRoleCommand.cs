using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary><c>holdfast role show</c></summary>
internal static class ShowRoleCommand
{
    public static Verb Create()
    {
        var role = Arguments.Role();
        return new Verb("show", "Show a role's status, resources, configuration and history.", "holdfast role show web") { role }
            .Does((run, cancellationToken) => run.ShowAsync(RoleApi.Get.At(run.Get(role)), detail => Write(detail, run.Report), cancellationToken));
    }

    private static void Write(RoleDetail detail, Report report)
    {
        RoleText.WriteHeading(detail.Summary, report);
        if (detail.Summary.Resources.Count > 0)
        {
            report.Line();
            var table = new TextTable("RESOURCE", "TYPE", "STATE", "REASON");
            foreach (var resource in detail.Summary.Resources) table.Row(resource.Name, resource.Type, resource.State, resource.Reason);
            table.Write(report.Out, report.Palette, report.Width);
        }
        if (detail.Summary.Members is { } members)
        {
            report.Line();
            var table = new TextTable("MEMBER", "STATE", "DETAIL");
            foreach (var member in members) table.Row(member.Node, member.State, member.Reason);
            table.Write(report.Out, report.Palette, report.Width);
        }
        report.Line();
        report.Line(report.Palette.Bold("Declaration"));
        foreach (var line in detail.Declaration.TrimEnd().Split('\n')) report.Line("  " + line.TrimEnd('\r'));
        RoleText.WriteHistory(detail.History, report);
    }
}
