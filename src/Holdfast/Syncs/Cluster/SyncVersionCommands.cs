using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync versions</c>, and <c>holdfast sync undo</c> for a cluster sync.</summary>
internal static class SyncVersionCommands
{
    public static Verb Versions()
    {
        var name = ClusterSyncCommands.Name();
        var endpoint = new Argument<string>("ENDPOINT") { Description = "The name of the endpoint." };
        var path = Arguments.Text("--path", "Only this file or directory, relative to the endpoint.", "PATH");
        var limit = SyncFileCommands.Limit();
        var verb = new Verb(
            "versions",
            "List the overwritten and deleted files that an endpoint of a cluster sync keeps.",
            "holdfast sync versions projects branch",
            "holdfast sync versions projects branch --path plans"
        )
        {
            name,
            endpoint,
            path,
            limit,
        };
        return verb.Does(
            (run, cancellationToken) =>
            {
                var call = SyncApi
                    .ListVersions.At(run.Get(name))
                    .With("endpoint", run.Get(endpoint))
                    .With("path", run.Get(path))
                    .With("limit", run.Get(limit));
                return run.ShowAsync(call, list => Write(run.Report, list.Versions, list.Total), cancellationToken);
            }
        );
    }

    public static async Task<int> UndoAsync(
        Invocation run,
        string sync,
        SyncUndoRequest request,
        CancellationToken cancellationToken
    )
    {
        run.Agent.AnswerLimit = ClusterSyncCommands.ScanLimit;
        var result = await run.Agent.CallAsync(SyncApi.Undo.At(sync), request, cancellationToken);
        run.Report.Result(result, _ =>
        {
            Write(run.Report, result.Restored, result.Total);
            var files = result.Total == 1 ? "1 file" : $"{result.Total} files";
            run.Report.Line($"{(result.DryRun ? "Would restore" : "Restored")} {files} at {request.Endpoint}.");
            foreach (var failure in result.Failures)
                run.Report.Warn(SyncTables.Describe(failure));
        });
        return (int)(result.Failures.All(failure => failure.IsWarning) ? ExitCode.Ok : ExitCode.Conflict);
    }

    private static void Write(Report report, IEnumerable<SyncVersionInfo> versions, long total)
    {
        var rows = versions.Select<SyncVersionInfo, string[]>(one =>
            [Phrases.Instant(one.Time), one.Reason, SizeText.Format(one.Size), one.Path]
        );
        SyncTables.Write(report, ["KEPT SINCE", "REASON", "SIZE", "PATH"], rows, total, "No kept versions.");
    }
}
