using Holdfast.Cli.Logs;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Clusters;

/// <summary>The state of a cluster as text.</summary>
internal static class StatusText
{
    private const int MostNamed = 12;

    public static void Write(ClusterStatus status, Report report)
    {
        var palette = report.Palette;
        report.Line($"Cluster {palette.Bold(status.Name)}: store {palette.State(status.Store)}, profile {status.Profile}, reported by {status.AnsweredBy}");
        if (status is { Quorum: { } quorum, Store: not "no-quorum" }) report.Line(VotersCommand.Summary(quorum));
        report.Line();
        var jobs = status.Roles.Where(IsJob).Select(role => role.Name).ToHashSet(StringComparer.Ordinal);
        NodeTable(status.Nodes, jobs).Write(report.Out, palette, report.Width);
        report.Line();
        // A job has its node quietly until it is due; there may be a thousand of them.
        var shown = status.Roles.Where(role => !jobs.Contains(role.Name) || role.State == "failed").ToList();
        if (shown.Count == 0) report.Line("No roles yet. Create one: holdfast role create NAME --process COMMAND");
        else RoleTable(shown).Write(report.Out, palette, report.Width);
        foreach (var role in shown) LastOutputText.Write(role, report.Out);
        if (jobs.Count > 0) report.Line($"\n{Phrases.Count(jobs.Count, "job", "jobs")}: holdfast job list");
        if (status.Syncs.Count > 0) report.Line($"\n{Phrases.Count(status.Syncs.Count, "sync", "syncs")}: holdfast sync list");
        if (status.Warnings.Count == 0) return;

        report.Line();
        report.Line("Needs attention:");
        foreach (var warning in status.Warnings) TextWrap.Write(report.Out, "! " + warning, report.Width, indent: 2, hang: 2);
    }

    /// <param name="jobs">Which of the roles are jobs, to be counted only.</param>
    public static TextTable NodeTable(IReadOnlyCollection<NodeStatus> nodes, IReadOnlySet<string>? jobs = null)
    {
        var described = nodes.Any(node => node.Description is not null);
        var table = new TextTable(["NODE", "STATE", "STORE", "RENEWED", "ADDRESS", .. described ? ["DESCRIPTION"] : Array.Empty<string>(), "ROLES"]);
        foreach (var node in nodes)
        {
            table.Row([
                Phrases.NameOf(node), Phrases.StateOf(node), Phrases.VoteOf(node), Phrases.Milliseconds(node.LeaseAgeMs), node.Address,
                .. described ? [Phrases.OrNothing(node.Description)] : Array.Empty<string>(), RolesOf(node, jobs)]);
        }
        return table;
    }

    public static bool IsJob(RoleSummary role) => role.Resources is [{ Type: JobRoles.ResourceType }];

    private static string RolesOf(NodeStatus node, IReadOnlySet<string>? jobs)
    {
        var roles = node.Roles.Where(role => jobs?.Contains(role) != true).ToList();
        string[] parts = [roles.Count > MostNamed ? Phrases.Count(roles.Count, "role", "roles") : string.Join(", ", roles), roles.Count == node.Roles.Count ? "" : Phrases.Count(node.Roles.Count - roles.Count, "job", "jobs")];
        return Phrases.OrNothing(string.Join(", ", parts.Where(part => part.Length > 0)));
    }

    public static TextTable RoleTable(IEnumerable<RoleSummary> roles)
    {
        var table = new TextTable("ROLE", "STATE", "OWNER", "EPOCH", "REASON");
        foreach (var role in roles) table.Row(role.Name, Phrases.StateOf(role), Phrases.OwnersOf(role), role.Epoch, role.Reason);
        return table;
    }
}
