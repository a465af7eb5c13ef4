using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.History;

namespace Holdfast.Cli.History;

/// <summary><c>holdfast history …</c></summary>
internal static class HistoryCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public static VerbGroup Create() =>
        new(
            "history",
            "Show and move the management history.",
            "holdfast history status",
            "holdfast history move --nodes a,b,c"
        )
        {
            Status(),
            Move(),
        };

    private static Verb Status() =>
        new Verb(
            "status",
            "Show where the history is stored, and whether it is redundant and complete.",
            "holdfast history status"
        ).Does(
            (run, cancellationToken) =>
                run.ShowAsync(HistoryApi.GetStatus, status => Write(status, run.Report), cancellationToken)
        );

    private static Verb Move()
    {
        var database = Arguments.Text(
            "--database",
            "The replicated database role. With --nodes, the default is history.",
            "NAME"
        );
        var nodes = Arguments.List(
            "--nodes",
            "Create the database role with these members, unless it exists.",
            "NODES"
        );
        var port = new Option<int?>("--port")
        {
            Description = "The port of the role that is created. The default is 5432.",
            HelpName = "PORT",
        };
        var local = new Option<bool>("--local") { Description = "Move the history back to SQLite." };
        var timeout = new DurationOption(
            "--timeout",
            "How long to wait before giving up with exit code 7. The move continues.",
            TimeSpan.FromMinutes(10)
        );
        return new Verb(
            "move",
            "Move the history to a replicated database, merging the SQLite history of every node. Exits with 4 if some of it cannot be copied yet.",
            "holdfast history move --nodes a,b,c",
            "holdfast history move --database orders",
            "holdfast history move --local"
        )
        {
            database,
            nodes,
            port,
            local,
            timeout,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new HistoryMoveRequest(run.Get(database), run.Get(nodes), run.Get(port), run.Get(local));
                var started = await run.Agent.CallAsync(HistoryApi.Move, request, cancellationToken);
                if (!run.Json)
                    run.Report.Line(started.Message);
                var status = await WaitAsync(run, request.Target, run.Get(timeout), cancellationToken);
                run.Report.Result(status, moved => Write(moved, run.Report));
                return (int)(status.Complete ? ExitCode.Ok : ExitCode.Conflict);
            }
        );
    }

    /// <summary>Waits until the history is at the target and nothing is being copied.</summary>
    private static async Task<HistoryStatus> WaitAsync(
        Invocation run,
        string? target,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var time = run.Surroundings.Time;
        var (begun, shown) = (time.GetTimestamp(), "");
        while (true)
        {
            string pending;
            try
            {
                var status = await run.Agent.CallAsync(HistoryApi.GetStatus, cancellationToken);
                if (PendingStep(status, target) is not { } step)
                    return status;
                pending = step;
            }
            catch (HoldfastException error) when (error.Kind == ErrorKind.Unavailable)
            {
                pending = error.Message; // The next owner of the service resumes the move.
            }

            if (pending != shown && !run.Json)
                run.Report.Line(shown = pending);
            if (time.GetElapsedTime(begun) > timeout)
                throw new WaitTimeoutException(
                    $"The move has not finished. {pending}",
                    "It continues in the background; see 'holdfast history status'."
                );
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static string? PendingStep(HistoryStatus status, string? target) =>
        status switch
        {
            { MoveProblem: { } problem } => $"Waiting: {problem}",
            _ when status.MovingTo is not null || status.Database != target || !status.Available =>
                "Connecting to the database.",
            _ when status.Missing.Any(gap => gap.Problem is null) => "Copying the history.",
            _ => null,
        };

    private static void Write(HistoryStatus status, Report report)
    {
        report.Line($"Stored in:  {status.Location}{(status.Available ? "" : " (unavailable)")}");
        if (status.MovingTo is { } target)
            report.Line($"Moving to:  database role {target}");
        if (status.Redundant is { } redundant)
            report.Line($"Redundant:  {(redundant ? "yes" : "no")}");
        report.Line($"Complete:   {(status.Complete ? "yes" : "no")}");
        if (status.ImportedFiles.Count > 0)
        {
            report.Line();
            report.Line("These SQLite files were imported and are kept:");
            foreach (var file in status.ImportedFiles)
                report.Line($"  {file.Node}:{file.Path}");
        }

        if (!status.Complete)
        {
            var table = new TextTable("MISSING", "ON", "FROM", "TO", "STATE");
            foreach (var gap in status.Missing)
                table.Row(
                    gap.Source,
                    gap.Name,
                    Format(gap.From, "unknown"),
                    Format(gap.To, "now"),
                    gap.Problem ?? "copying"
                );
            report.Line();
            table.Write(report.Out, report.Palette, report.Width);
        }

        foreach (var warning in status.Warnings)
            report.Warn($"{warning.Sentence} {warning.Hint}");
    }

    private static string Format(DateTimeOffset? at, string otherwise) =>
        at is { } known ? Phrases.Instant(known) : otherwise;
}
