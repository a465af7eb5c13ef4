using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Reporting;
using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Sessions;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary>What <c>holdfast sync run</c> prints: progress, changes, problems and the summary.</summary>
internal sealed class SyncOutput(Invocation run, SyncRunRequest request)
{
    private const int ListedPerKind = 10;

    private readonly RunDisplay _display = new(run);
    private readonly long _started = run.Surroundings.Time.GetTimestamp();
    private readonly Lock _lock = new();

    // Without --verbose, the first few of the changes that a user may regret are still listed.
    private readonly Dictionary<SyncActionKind, int> _notable = [];
    private readonly HashSet<string> _foldersWithVersions = new(StringComparer.Ordinal);
    private SyncStateLine? _state;
    private long _files;
    private volatile bool _hasRemovedVersions;

    public SyncRunRequest Request { get; set; } = request;

    private bool IsQuiet => run.Report.Quiet && !Request.DryRun;

    private TimeSpan Elapsed => run.Surroundings.Time.GetElapsedTime(_started);

    public Task<T> WithProgressAsync<T>(SyncSession session, Func<Task<T>> work) =>
        _display.WhileAsync(work, () => Progress(session.Status));

    public void Warn(string message) => _display.Line(() => run.Report.Warn(message));

    public void Action(SyncAction action)
    {
        if (RsyncStatistics.IsTransfer(action))
            Interlocked.Increment(ref _files);
        var isListed = Request.ListChanges;
        if (
            action.Kind
            is SyncActionKind.Update
                or SyncActionKind.Delete
                or SyncActionKind.Conflict
                or SyncActionKind.Skip
        )
        {
            lock (_lock)
            {
                var count = _notable[action.Kind] = _notable.GetValueOrDefault(action.Kind) + 1;
                isListed |= count <= ListedPerKind && !run.Json;
                if (
                    action
                    is { Kind: SyncActionKind.Update }
                        or { Kind: SyncActionKind.Delete, EntryKind: not EntryKind.Directory }
                )
                    _foldersWithVersions.Add(action.Endpoint);
            }
        }

        if (!isListed || (IsQuiet && action.Kind != SyncActionKind.Conflict))
            return;
        var line = new SyncChangeLine(
            "change",
            Phrases.Word(action.Kind),
            action.Endpoint,
            SyncPathJson.Of(action.Path),
            Phrases.Word(action.EntryKind),
            action.Size,
            action.OtherPath is { } other ? SyncPathJson.Of(other) : null
        );
        _display.Line(() =>
            run.Report.Result(line, SyncLines.Default.SyncChangeLine, _ => run.Report.Line(Describe(action)))
        );
    }

    public void Failure(SyncFailure failure)
    {
        if (failure.Code is "sync.versions-removed" or "sync.last-copy-removed")
            _hasRemovedVersions = true;
        var type = failure.IsWarning ? "warning" : "error";
        var line = new SyncProblemLine(
            type,
            failure.Endpoint,
            SyncPathJson.Of(failure.Path),
            failure.Code,
            failure.Message
        );
        var text = $"{Join(failure.Endpoint, failure.Path)}: {failure.Message} [{failure.Code}]";
        _display.Line(() => run.Report.Result(line, SyncLines.Default.SyncProblemLine, _ => run.Report.Warn(text)));
    }

    /// <summary>Says when a watch starts or stops waiting.</summary>
    public void State(SyncStatus status)
    {
        if (status.State is not (SyncState.Idle or SyncState.Waiting or SyncState.Paused))
            return;
        var line = new SyncStateLine("state", Phrases.Word(status.State), status.Hold?.Message ?? status.WaitReason);
        if (line == _state || (IsQuiet && !run.Json && status.State == SyncState.Idle))
            return;
        _state = line;
        var text = status.State switch
        {
            SyncState.Idle => "Watching for changes.",
            SyncState.Paused =>
                $"Paused: {line.Reason} If this is intended, restart with {SyncRunOptions.AllowMassChange}."
                    + (
                        status.Hold is { Reason: HoldReason.Rollback } hold
                            ? $" Stop this watch first in either case. {SyncOutcomes.KeepNewerFiles(hold)}"
                            : $" {status.Hold?.Alternative("add --numeric-ids")}".TrimEnd()
                    ),
            _ => line.Reason!,
        };
        _display.Line(() => run.Report.Result(line, SyncLines.Default.SyncStateLine, _ => run.Report.Line(text)));
    }

    public void Summary(SyncStatus status, bool isFinished = true)
    {
        var line = new SyncSummaryLine(
            "summary",
            Request.DryRun,
            isFinished && status.FailedPaths == 0 && status.Hold is null,
            status.Totals,
            status.FailedPaths,
            status.BytesTransferred,
            status.BytesSaved,
            Elapsed.TotalSeconds,
            status.Hold?.Message
        );
        _display.Line(() => run.Report.Result(line, SyncLines.Default.SyncSummaryLine, WriteSummary));
    }

    private static string Join(string folder, SyncPath path) =>
        path.IsRoot ? folder : $"{folder.TrimEnd('/')}/{NameText.ForPeople(path.ToText())}";

    private static string Describe(SyncAction action)
    {
        var path = Join(action.Endpoint, action.Path) + (action.EntryKind == EntryKind.Directory ? "/" : "");
        var other = NameText.ForPeople(action.OtherPath?.ToText() ?? "");
        return action.Kind switch
        {
            SyncActionKind.Create => $"create     {path}",
            SyncActionKind.Update => $"overwrite  {path}",
            SyncActionKind.Metadata => $"metadata   {path}",
            SyncActionKind.Rename => $"rename     {path} (was {other})",
            SyncActionKind.Delete => $"delete     {path}",
            SyncActionKind.Conflict when action.OtherPath is null =>
                $"conflict   {path} (this version would become a conflict copy)",
            SyncActionKind.Conflict => $"conflict   {path} (the other version is {other})",
            _ => $"skip       {path} (newer there)",
        };
    }

    private string Progress(SyncStatus status)
    {
        if (status.State != SyncState.Syncing)
            return $"Scanning: {Phrases.Count((int)status.Endpoints.Sum(endpoint => endpoint.Files), "file", "files")}";
        var total = status.BytesProcessed + status.Endpoints.Sum(endpoint => endpoint.BacklogBytes);
        var bar = total > 0 ? RunDisplay.Bar(Math.Clamp((double)status.BytesProcessed / total, 0, 1)) : "";
        var rate = SizeText.Format((long)(status.BytesProcessed / Elapsed.TotalSeconds));
        var left = Phrases.Count((int)status.Endpoints.Sum(endpoint => endpoint.Backlog), "change", "changes");
        return $"{bar}{SizeText.Format(status.BytesProcessed)}, {rate}/s, {left} left";
    }

    private void WriteSummary(SyncSummaryLine summary)
    {
        if (IsQuiet && summary.Totals.Conflicts == 0)
            return;
        var (report, totals) = (run.Report, summary.Totals);
        if (
            !Request.ListChanges && _notable.Values.Sum(count => Math.Max(0, count - ListedPerKind)) is > 0 and var more
        )
            report.Line($"... and {more} more. --verbose lists every change.");

        (long Count, string What)[] counts =
        [
            (totals.Created, "created"),
            (totals.Updated, "overwritten"),
            (totals.Deleted, "deleted"),
            (totals.Renamed, "renamed"),
            (totals.MetadataChanged, "with new metadata"),
            (totals.Conflicts, "in conflict"),
            (totals.Skipped, "skipped"),
            (summary.Failed, "failed"),
        ];
        var changes = string.Join(
            ", ",
            counts.Where(part => part.Count > 0).Select(part => $"{part.Count} {part.What}")
        );
        report.Line(changes.Length > 0 ? $"Changes: {changes}." : "No changes.");
        if (Request.ShowStatistics)
            RsyncStatistics
                .Format(totals, _files, summary.BytesTransferred, Request.HumanReadable)
                .ForEach(report.Line);
        if (Request.DryRun)
        {
            report.Line("Dry run: nothing was written.");
            return;
        }

        if (totals.FileBytes > 0)
        {
            var time = Elapsed.ToString(
                Elapsed.Days > 0 ? @"d\.hh\:mm\:ss" : @"h\:mm\:ss\.f",
                CultureInfo.InvariantCulture
            );
            report.Line(
                $"Sent {SizeText.Format(summary.BytesTransferred)} for {SizeText.Format(totals.FileBytes)} of files in {time}."
            );
        }

        foreach (var folder in (SyncLocation[])[Request.Source, Request.Destination])
        {
            if (_foldersWithVersions.Contains(SyncFolder.NameOf(folder)))
                report.Line(UndoHint(folder));
        }
    }

    private string UndoHint(SyncLocation folder)
    {
        if (Request.Settings.KeepVersionsDays is not (> 0 and var days))
            return $"The old files in {SyncFolder.NameOf(folder)} were not kept, because of --keep-days 0.";
        string[] words = [SyncFolder.NameOf(folder), .. folder.Host is null ? [] : Request.SshArguments];
        var subject = _hasRemovedVersions ? "Old files that were not removed for space" : "The old files";
        return $"{subject} are kept for {Phrases.Count(days, "day", "days")}. To restore them: "
            + ShellCommand.Format(["holdfast", "sync", "undo", .. words, "--last"]);
    }
}
