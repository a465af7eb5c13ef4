using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Access;

/// <summary><c>holdfast audit</c></summary>
internal static class AuditCommand
{
    public static Verb Create()
    {
        var limit = new Option<int>("--limit", "-n") { Description = "Number of entries to show, 1 to 200.", HelpName = "COUNT", DefaultValueFactory = _ => 50 };
        var since = Arguments.Since();
        return new Verb("audit", "Show the audit log, newest first.", "holdfast audit --limit 20") { limit, since }
            .Does((run, cancellationToken) => run.ShowSinceAsync(AccessApi.ListAudit.With("limit", $"{run.Get(limit)}"),
                run.Get(limit), run.GetTime(since), entry => entry.At, all =>
            {
                var table = new TextTable("TIME", "USER", "NODE", "REQUEST");
                foreach (var entry in all) table.Row(Phrases.Instant(entry.At), entry.Who, Phrases.OrNothing(entry.Node), $"{entry.What}: {entry.Outcome ?? "outcome unknown"} (from {entry.From})");
                table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
            }, cancellationToken));
    }
}
