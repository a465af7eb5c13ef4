using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Syncs;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync undo --sync SYNC ENDPOINT [PATH]</c>, which works through the agent.</summary>
internal sealed class ClusterUndo
{
    private readonly Invocation _run;
    private readonly string _sync;
    private readonly SyncUndoRequest _request;

    public ClusterUndo(Invocation run, string sync, string endpoint, VersionSelection selection)
    {
        if (selection.LastRun || selection.Ids.Count > 0 || selection.Paths.Count > 1)
        {
            throw new UsageException(
                "conflicting-options",
                "--sync cannot be combined with --last, --id or several paths.",
                "Select the versions with one path, --since or both."
            );
        }

        (_run, _sync) = (run, sync);
        _request = new(endpoint, selection.Paths is [var path] ? path.ToString() : null, selection.Since);
        run.Agent.AnswerLimit = ClusterSyncCommands.ScanLimit;
    }

    public async Task ListAsync(CancellationToken cancellationToken)
    {
        var call = SyncApi
            .ListVersions.At(_sync)
            .With("endpoint", _request.Endpoint)
            .With("path", _request.Path)
            .With("since", _request.Since?.ToString("O", CultureInfo.InvariantCulture))
            .With("limit", "1000");
        var list = await _run.Agent.CallAsync(call, cancellationToken);
        _run.Report.Result(list, _ =>
        {
            Write(list.Versions, list.Total);
            SyncTables.Warn(_run.Report, list.Failures);
        });
        SyncOutcomes.RequireRestored(failed: 0, hasHidden: list.Failures.Count > 0);
    }

    public async Task RestoreAsync(bool dryRun, CancellationToken cancellationToken)
    {
        var report = _run.Report;
        var request = _request with { DryRun = dryRun };
        var sync = (await _run.Agent.CallAsync(SyncApi.Get.At(_sync), cancellationToken)).Sync;
        var result = await _run.Agent.CallAsync(SyncApi.Undo.At(_sync), request, cancellationToken);
        report.Result(result, _ =>
        {
            Write(result.Restored, result.Total);
            var files = Phrases.Count((int)result.Total, "item", "items");
            report.Line(dryRun ? $"Dry run: {files} would be restored." : $"Restored {files} at {request.Endpoint}.");
            SyncTables.Warn(report, result.Failures, result.Failed);
            var source = sync.Endpoints.FirstOrDefault(endpoint => endpoint.IsSource)?.Name;
            if (result.Total > 0 && source is not null && source != request.Endpoint)
            {
                report.Warn(
                    $"Sync {_sync} is one-way, so it can overwrite or delete restored files again. "
                        + $"To keep them, pause it, restore them and copy them to {source}."
                );
            }
        });
        SyncOutcomes.RequireRestored(result.Failed, hasHidden: result.Failures.Any(failure => !failure.IsWarning));
    }

    private void Write(IEnumerable<SyncVersionInfo> versions, long total)
    {
        var rows = versions.Select<SyncVersionInfo, string[]>(one =>
            [Phrases.Instant(one.Time), one.Reason, SizeText.Format(one.Size), one.Path]
        );
        SyncTables.Write(_run.Report, ["KEPT", "WAS", "SIZE", "PATH"], rows, total, "No kept versions were found.");
    }
}
