using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Holdfast.Cli.Clusters;

/// <summary>The state of a cluster as a picture that is redrawn at every change.</summary>
internal static class LiveStatus
{
    private const int ChangesShown = 8;

    public static Task DrawAsync(Report report, TimeProvider time, IAsyncEnumerable<ClusterStatus> states)
    {
        var console = SpectreConsole.For(report);
        return console.Live(new Markup("Connecting…")).StartAsync(async screen =>
        {
            var changes = new List<string>();
            ClusterStatus? before = null;
            await foreach (var now in states)
            {
                if (before is not null) changes.AddRange(StatusChanges.Between(before, now).Select(change => $"{Phrases.Moment(time.GetLocalNow())}  {change}"));
                if (changes.Count > ChangesShown) changes.RemoveRange(0, changes.Count - ChangesShown);
                screen.UpdateTarget(Picture(now, changes));
                before = now;
            }
        });
    }

    private static Rows Picture(ClusterStatus status, IReadOnlyList<string> changes)
    {
        var parts = new List<IRenderable>
        {
            new Markup($"[bold]{SpectreConsole.Text(status.Name)}[/]  store {State(status.Store)}  profile {SpectreConsole.Text(status.Profile)}  [dim]revision {status.Revision}, reported by {SpectreConsole.Text(status.AnsweredBy)}; Ctrl-C to quit[/]"),
            Nodes(status.Nodes),
            Roles(status.Roles),
        };
        parts.AddRange(status.Warnings.Select(warning => new Markup($"[yellow]![/] {SpectreConsole.Text(warning)}")));
        parts.AddRange(changes.Select(change => new Markup($"[dim]{SpectreConsole.Text(change)}[/]")));
        return new Rows(parts);
    }

    private static Table Nodes(IEnumerable<NodeStatus> nodes)
    {
        var table = Plain("NODE", "STATE", "STORE", "RENEWED", "ROLES");
        foreach (var node in nodes)
        {
            table.AddRow(SpectreConsole.Text(Phrases.NameOf(node)), State(Phrases.StateOf(node)), Phrases.VoteOf(node), Phrases.Milliseconds(node.LeaseAgeMs), SpectreConsole.Text(Phrases.OrNothing(string.Join(", ", node.Roles))));
        }
        return table;
    }

    private static Table Roles(IEnumerable<RoleSummary> roles)
    {
        var table = Plain("ROLE", "STATE", "OWNER", "EPOCH", "REASON");
        foreach (var role in roles)
        {
            table.AddRow(SpectreConsole.Text(role.Name), State(role.State), SpectreConsole.Text(Phrases.OrNothing(role.Owner)), role.Epoch, SpectreConsole.Text(role.Reason));
        }
        return table;
    }

    private static Table Plain(params string[] headings)
    {
        var table = new Table { Border = TableBorder.Simple, Expand = true };
        foreach (var heading in headings) table.AddColumn(new TableColumn($"[bold]{heading}[/]"));
        return table;
    }

    private static string State(string word) => Palette.MeaningOf(word) switch
    {
        Meaning.Good => $"[green]{SpectreConsole.Text(word)}[/]",
        Meaning.Bad => $"[red]{SpectreConsole.Text(word)}[/]",
        Meaning.Changing => $"[yellow]{SpectreConsole.Text(word)}[/]",
        _ => SpectreConsole.Text(word),
    };
}
