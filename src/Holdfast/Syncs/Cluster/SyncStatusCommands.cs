using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Jobs;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Syncs;
using static Holdfast.Cli.Syncs.SyncTables;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync list</c> and <c>holdfast sync show</c></summary>
internal static class SyncStatusCommands
{
    private const int ShownRuns = 5;

    public static Verb List() =>
        new Verb("list", "List the cluster's syncs with their state and lag.", "holdfast sync list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(SyncApi.List, list => WriteList(run.Report, list), cancellationToken)
        );

    public static Verb Show()
    {
        var name = ClusterSyncCommands.Name();
        var verb = new Verb(
            "show",
            "Show the state, endpoints, failures and configuration of a cluster sync.",
            "holdfast sync show projects"
        )
        {
            name,
        };
        return verb.Does(
            (run, cancellationToken) =>
                run.ShowAsync(SyncApi.Get.At(run.Get(name)), one => WriteDetail(run.Report, one), cancellationToken)
        );
    }

    private static void WriteList(Report report, SyncList list)
    {
        var table = new TextTable("SYNC", "RULE", "STATE", "NODE", "LAG", "BACKLOG", "REASON");
        foreach (var sync in list.Syncs)
        {
            table.Row(
                sync.Name,
                sync.Rule,
                Phrases.Word(sync.State),
                Phrases.OrNothing(sync.Node),
                Lag(sync.LagSeconds),
                Backlog(sync.Backlog, sync.BacklogBytes),
                sync.Reason
            );
        }

        if (list.Syncs.Count > 0)
            table.Write(report.Out, report.Palette, report.Width);
        else
            report.Line("No syncs yet. Define one with 'kind: Sync': holdfast apply -f sync.yaml");
        foreach (var sync in list.Syncs.Where(sync => sync.FailedPaths > 0))
            report.Warn($"Some files cannot be synced ({sync.FailedPaths}). See 'holdfast sync show {sync.Name}'.");
    }

    private static void WriteDetail(Report report, SyncDetail detail)
    {
        var sync = detail.Sync;
        Field("Name", sync.Name);
        Field("State", report.Palette.State(Phrases.Word(sync.State)));
        Field("Reason", sync.Reason);
        Field("Since", sync.Since is { } since ? Phrases.Instant(since) : null);
        Field("Rule", sync.Locking ? $"{sync.Rule}, with file locking" : sync.Rule);
        Field("Schedule", sync.Schedule);
        Field("Next run", sync.NextRun is { } next ? Phrases.Instant(next) : null);
        Field("Node", sync.Node);
        Field("Changes", Number(sync.Totals.Changes));
        Field("Transferred", SizeText.Format(sync.Totals.BytesTransferred));
        Field("Saved", SizeText.Format(sync.Totals.BytesSaved));
        Field("Conflicts", Number(sync.Totals.Conflicts));
        report.Line();
        WriteEndpoints(report, sync);
        if (sync.Held is { } held)
        {
            Heading($"Held by the brake (ID {held.Id})");
            Write(report, held);
            report.Line($"{held.NextStep(sync.Name)}.");
        }

        if (sync.Failures.Count > 0)
            Heading(sync.FailedPaths > 0 ? $"Failures ({sync.FailedPaths})" : "Warnings");
        foreach (var failure in sync.Failures)
            report.Line($"  {(failure.IsWarning ? "warning: " : "")}{Describe(failure)}");
        if (sync.FailedPaths - sync.Failures.Count(failure => !failure.IsWarning) is > 0 and var unlisted)
            report.Line($"  and {unlisted} more, which the sync's log lists");
        if (sync.Schedule != "monitor")
        {
            report.Line();
            JobText.WriteRuns([.. detail.Runs.Take(ShownRuns)], report);
        }

        Heading("Configuration");
        foreach (var line in detail.Declaration.TrimEnd().Split('\n'))
            report.Line($"  {line}");

        void Field(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value))
                report.Line($"{name + ":", -13}{value}");
        }

        void Heading(string text)
        {
            report.Line();
            report.Line(report.Palette.Bold(text));
        }
    }

    private static void WriteEndpoints(Report report, SyncInfo sync)
    {
        var rows = sync.Endpoints.Select<SyncEndpointInfo, string[]>(endpoint =>
            [
                endpoint.IsSource ? $"{endpoint.Name} (source)" : endpoint.Name,
                Phrases.OrNothing(endpoint.Node) + (endpoint.Role is { } role ? $" (role {role})" : ""),
                StateOf(endpoint),
                FilesOf(endpoint),
                Lag(endpoint.LagSeconds),
                Backlog(endpoint.Backlog, endpoint.BacklogBytes),
                endpoint.Path,
            ]
        );
        Write(report, ["ENDPOINT", "NODE", "STATE", "FILES", "LAG", "BACKLOG", "PATH"], rows, 0, "No endpoints.");
        foreach (var endpoint in sync.Endpoints.Where(endpoint => endpoint.Reason is not null))
            report.Line($"{endpoint.Name}: {endpoint.Reason}");
    }

    private static string StateOf(SyncEndpointInfo endpoint) =>
        endpoint switch
        {
            { Connected: true } => "connected",
            { Available: true, Reason: null } => "ready",
            _ => "unavailable",
        };

    // Only a session counts the files, and a zero without one would look like data loss.
    private static string FilesOf(SyncEndpointInfo endpoint) =>
        endpoint is { Connected: false, Files: 0 } ? Phrases.Nothing : Number(endpoint.Files);

    private static string Lag(double seconds) => seconds > 0 ? Phrases.Milliseconds(seconds * 1000) : Phrases.Nothing;

    private static string Backlog(long changes, long bytes) =>
        changes > 0 ? $"{changes} ({SizeText.Format(bytes)})" : Phrases.Nothing;
}
