using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Events;

/// <summary><c>holdfast events</c></summary>
internal static class EventsCommand
{
    public static Verb Create()
    {
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep showing new events until Ctrl-C." };
        var limit = new Option<int>("--limit", "-n") { Description = "Number of past events to show.", HelpName = "COUNT", DefaultValueFactory = _ => 50 };
        limit.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && (!int.TryParse(token.Value, out var count) || count is < 0 or > 100_000)) result.AddError($"--limit '{token.Value}' must be a number from 0 to 100000");
        });
        var role = Arguments.Text("--role", "Show only events for this role.", "ROLE");
        var node = Arguments.Text("--node", "Show only events recorded by this node.", "NODE");
        var since = Arguments.Since();
        return new Verb("events", "Show events from all nodes, oldest first.", "holdfast events --limit 20", "holdfast events --follow --role web") { follow, limit, role, node, since }
            .Does((run, cancellationToken) =>
            {
                var query = EventApi.List.With("limit", $"{run.Get(limit)}").With("role", run.Get(role)).With("node", run.Get(node));
                var from = run.GetTime(since);
                return run.Get(follow) ? FollowAsync(run.Report, run.Agent, query, from, cancellationToken)
                    : run.ShowSinceAsync(query, run.Get(limit), from, seen => seen.At, all =>
                    {
                        if (all.Count == 0) run.Report.Line("No events.");
                        foreach (var seen in all) Write(seen, run.Report);
                    }, cancellationToken);
            });
    }

    public static async Task FollowAsync(Report report, NodeApiClient api, Contract<IReadOnlyList<ClusterEvent>> query,
        DateTimeOffset? since, CancellationToken cancellationToken)
    {
        await foreach (var seen in api.FollowAsync(EventApi.Following(query), cancellationToken))
            if (since is null || seen.At >= since) Write(seen, report);
    }

    private static void Write(ClusterEvent seen, Report report)
    {
        if (report.Json)
        {
            report.JsonLine(seen);
            return;
        }
        var about = (seen.Role, seen.Resource) switch
        {
            ({ } role, { } resource) => $"{role}/{resource} ",
            ({ } role, null) => role + " ",
            _ => "",
        };
        report.Line($"{report.Palette.Faint(Phrases.Instant(seen.At))} {seen.Node,-8} {seen.Kind,-18} {about}{seen.Message}");
        report.Out.Flush();
    }
}
