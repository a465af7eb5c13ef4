using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Reporting;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Workers.Jobs;
using Holdfast.Workers.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary><c>holdfast sync undo FOLDER [PATH…]</c></summary>
internal sealed class SyncUndoCommand
{
    private readonly Argument<string> _folder = new("FOLDER")
    {
        Description = "The directory in which a sync overwrote or deleted files: a path, or [user@]host:path.",
    };
    private readonly Argument<string[]> _paths = new("PATH")
    {
        Description = "Files or directories to restore, relative to FOLDER. Use . for all.",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly Option<bool> _list = new("--list")
    {
        Description = "List the kept versions. This is the default if nothing is selected.",
    };
    private readonly Option<bool> _last = new("--last")
    {
        Description =
            "Restore what the last run, or a watch's last burst of changes, overwrote or deleted in FOLDER. "
            + "Not with --sync.",
    };
    private readonly Option<string?> _since = Arguments.Text(
        "--since",
        "Restore what was overwritten or deleted since a time, or within a duration such as 2h.",
        "TIME"
    );
    private readonly Option<string[]> _ids = Arguments.List("--id", "Restore these versions from the list.", "ID");
    private readonly Option<bool> _dryRun = new("--dry-run", "-n") { Description = "Show what would be restored." };
    private readonly Option<string?> _sync = Arguments.Text(
        "--sync",
        "A sync of the cluster. FOLDER is then the name of one of its endpoints.",
        "SYNC"
    );
    private readonly RemoteShellOptions _shell = new();

    public static Verb Create()
    {
        var command = new SyncUndoCommand();
        var verb = new Verb(
            "undo",
            "List or restore what a sync overwrote, deleted, renamed or gave other permissions. What a restore replaces is kept too.",
            "holdfast sync undo /srv/files",
            "holdfast sync undo /srv/files reports/2026.ods",
            "holdfast sync undo backup:/srv/files --last",
            "holdfast sync undo /srv/files reports --since 2h --dry-run",
            "holdfast sync undo --sync projects branch reports"
        )
        {
            command._folder,
            command._paths,
            command._list,
            command._last,
            command._since,
            command._ids,
            command._dryRun,
            command._sync,
        };
        command._shell.AddTo(verb);
        return verb.Destructive().Does(command.RunAsync);
    }

    private static SyncPath ParsePath(string text) =>
        text.StartsWith('/') || text.Length == 0
            ? throw SyncErrors.InvalidPath(NameText.ForPeople(text))
            : SyncPath.Parse(string.Join('/', text.Split('/').Where(name => name is not ("" or "."))));

    private static DateTimeOffset ParseTime(string text, TimeProvider time) =>
        Durations.TryParse(text, out var duration) && duration < time.GetUtcNow() - DateTimeOffset.MinValue
            ? time.GetUtcNow() - duration
        : TimeInput.TryParse(text, TimeZoneInfo.Local, time, out var instant, out var problem) ? instant
        : throw new UsageException("time", $"--since {problem}.", TimeInput.Hint);

    private async Task RunAsync(Invocation run, CancellationToken cancellationToken)
    {
        var selection = new VersionSelection
        {
            Paths = [.. run.Get(_paths).Select(ParsePath)],
            Since = run.Get(_since) is { } since ? ParseTime(since, run.Surroundings.Time) : null,
            LastRun = run.Get(_last),
            Ids = run.Get(_ids),
        };
        if ((selection.Since is null ? 0 : 1) + (selection.LastRun ? 1 : 0) + Math.Sign(selection.Ids.Count) > 1)
            throw new UsageException("conflicting-options", "--last, --since and --id cannot be combined.", "Use one.");

        if (run.Get(_sync) is { } sync)
        {
            var undo = new ClusterUndo(run, sync, run.Get(_folder), selection);
            if (run.Get(_list) || selection.IsEmpty)
                await undo.ListAsync(cancellationToken);
            else
                await undo.RestoreAsync(run.Get(_dryRun), cancellationToken);
            return;
        }

        var location = SyncLocation.Parse(run.Get(_folder));
        await using var folder = new SyncFolder(location, new(), _shell.Read(run, location), run.Report.Warn);
        await folder.PrepareAsync(new(MustExist: true, MustBeWritable: false), cancellationToken);
        await using var endpoint = await folder.ConnectAsync(locks: null, cancellationToken);
        var matches = await selection.FindAsync(endpoint, cancellationToken);
        if (run.Get(_list) || selection.IsEmpty)
        {
            List(run.Report, folder.Name, matches.Versions);
            Finish(run.Report, matches, failed: 0);
            return;
        }

        var chosen = selection.Choose(matches, folder.Name);
        var failed = 0;
        await foreach (
            var (version, result) in VersionSelection.RestoreAsync(
                endpoint,
                chosen,
                run.Get(_dryRun),
                cancellationToken
            )
        )
            failed += ShowResult(run.Report, version, result, run.Get(_dryRun)) ? 0 : 1;

        var files = chosen.TrueForAll(version =>
            version is { Kind: not EntryKind.Directory, Change: not KeptChange.Permissions }
        )
            ? Phrases.Count(chosen.Count - failed, "file", "files")
            : Phrases.Count(chosen.Count - failed, "item", "items");
        run.Report.Line(
            run.Get(_dryRun) ? $"Dry run: {files} would be restored." : $"Restored {files} in {folder.Name}."
        );
        Finish(run.Report, matches, failed);
    }

    private static void Finish(Report report, VersionPage matches, int failed)
    {
        foreach (var problem in matches.Problems)
            ShowProblem(report, "error", null, problem);
        SyncOutcomes.RequireRestored(failed, hasHidden: matches.Problems.Count > 0);
    }

    private static void ShowProblem(Report report, string type, SyncPath? path, SyncProblem problem)
    {
        var line = new SyncProblemLine(
            type,
            null,
            path is { } known ? SyncPathJson.Of(known) : null,
            problem.Code,
            problem.Message
        );
        var text = NameText.ForPeople(
            $"{(path is null ? "" : $"{path.Value.ToText()}: ")}{problem.Message} [{problem.Code}]"
        );
        report.Result(line, SyncLines.Default.SyncProblemLine, _ => report.Warn(text));
    }

    private static void List(Report report, string folder, IReadOnlyList<KeptVersion> versions)
    {
        if (report.Json)
        {
            foreach (var version in versions)
                report.JsonLine(LineOf("version", version), SyncLines.Default.SyncVersionLine);
            return;
        }

        if (versions.Count == 0)
        {
            report.Line($"No kept versions were found in {folder}. They are kept in the top directory of a sync.");
            return;
        }

        var table = new TextTable("ID", "KEPT", "WAS", "SIZE", "PATH");
        foreach (var version in versions)
        {
            table.Row(
                version.Id,
                Phrases.Instant(version.KeptAt),
                version.Reason,
                SizeText.Format(version.Size),
                PathOf(version)
            );
        }

        table.Write(report.Out, report.Palette, int.MaxValue);
        report.Line("To restore files, name their paths, or use --last, --since or --id.");
    }

    private static bool ShowResult(Report report, KeptVersion version, OperationResult result, bool dryRun)
    {
        var path = (version.Change == KeptChange.Permissions ? "the permissions of " : "") + PathOf(version);
        var isRestored = result.Outcome == OperationOutcome.Applied;
        if (isRestored)
        {
            var text = $"restore  {path} (as before {Phrases.Instant(version.KeptAt)})";
            report.Result(LineOf(dryRun ? "version" : "restored", version), SyncLines.Default.SyncVersionLine, _ =>
                report.Line(text)
            );
        }

        if (result.Problem is { } problem)
            ShowProblem(report, isRestored ? "warning" : "error", version.Path, problem);

        return isRestored;
    }

    private static string PathOf(KeptVersion version) =>
        NameText.ForPeople(version.Path.ToText()) + (version.Kind == EntryKind.Directory ? "/" : "");

    private static SyncVersionLine LineOf(string type, KeptVersion version) =>
        new(
            type,
            version.Id,
            SyncPathJson.Of(version.Path),
            Phrases.Word(version.Kind),
            version.Size,
            version.Modified,
            version.KeptAt,
            version.WasDeleted,
            version.Reason
        );
}
