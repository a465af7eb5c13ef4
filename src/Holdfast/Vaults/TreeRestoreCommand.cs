using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast restore --target DIR SNAPSHOT</c></summary>
internal static class TreeRestoreCommand
{
    public static Verb Create()
    {
        var (access, filter, snapshot) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.One());
        var target = new Option<string>("--target", "-t") { Description = "The directory to restore into. For a volume image, the file or device to overwrite.", HelpName = "DIR|FILE|DEVICE", Required = true };
        var excludes = Arguments.Repeated("--exclude", "Exclude paths that match a pattern, such as *.tmp or /srv/*/cache.", "PATTERN");
        var excludesIgnoringCase = Arguments.Repeated("--iexclude", "Like --exclude, but ignore case.", "PATTERN");
        var includes = Arguments.Repeated("--include", "Restore only paths that match a pattern.", "PATTERN");
        var includesIgnoringCase = Arguments.Repeated("--iinclude", "Like --include, but ignore case.", "PATTERN");
        excludes.Aliases.Add("-e");
        includes.Aliases.Add("-i");
        var verify = new Option<bool>("--verify") { Description = "Read the restored files back and compare them." };
        var delete = new Option<bool>("--delete") { Description = "Delete files that are not in the snapshot from the directories that were backed up. Files that the backup skipped and other mounts are kept." };
        var noSparse = new Option<bool>("--no-sparse") { Description = "Write zeros instead of creating sparse files." };
        var dryRun = new Option<bool>("--dry-run", "-n") { Description = "Show what would be done without writing anything." };
        var guards = new RestoreGuards();
        return filter.AddTo(access.AddTo(new Verb("restore", "Restore all or part of a snapshot. Existing files are compared, and only differences are written.",
            "holdfast restore --vault /srv/vault --password-file /etc/vault.password --target /tmp/restored latest",
            "holdfast restore --vault /srv/vault --target /srv/shop --include '*.sql' 1a2b3c4d:/srv/shop",
            "holdfast restore --vault /srv/vault --target /dev/vg/shop --path /srv/machines/shop.img latest")
            { snapshot, target, excludes, excludesIgnoringCase, includes, includesIgnoringCase, verify, delete, noSparse, dryRun, guards.NoOverwrite, guards.Yes }))
            .Does(async (run, cancellationToken) =>
            {
                // An unset shell variable must not turn the restore of one file into that of everything.
                if (run.Get(includes).Concat(run.Get(includesIgnoringCase)).Append(run.Get(target)).Contains(""))
                    throw new UsageException("invalid", "--target, --include and --iinclude cannot be empty.", "Nothing was changed.");
                await using var opened = await access.OpenAsync(run, cancellationToken);
                var vault = await opened.LockedAsync(run, cancellationToken);
                var choice = SnapshotChoice.Parse(run.Get(snapshot));
                var found = await SnapshotFiles.FindAsync(vault, choice, filter.Read(run), LockedVault.LeftOut(run), cancellationToken);
                RestoreGuards.CheckCompleteness(run, choice, found);
                var display = new RunDisplay(run);
                // A path in it asks for the files that it consists of.
                if (choice.Path.Length == 0 && await ImageSnapshot.FindAsync(vault, found, cancellationToken) is { } image)
                {
                    foreach (var option in (Option[])[excludes, excludesIgnoringCase, includes, includesIgnoringCase, delete, noSparse, dryRun])
                    {
                        if (run.Has(option)) throw new UsageException("image-option", $"Snapshot {found.ShortId} is a volume image, so {option.Name} does not apply.", "Remove the option.");
                    }

                    await ImageRestoreStep.RunAsync(run, vault, found, image, run.Get(target), run.Get(verify), guards, display, cancellationToken);
                    return;
                }

                FileIssue? firstIssue = null;
                var request = new RestoreRequest
                {
                    Tree = await TreeRestore.FindAsync(vault, found.Tree, choice.Path, cancellationToken),
                    Target = run.Get(target),
                    SourceDirectories = RestoreGuards.SourceDirectoriesIn(run.Get(target), found),
                    Selection = new()
                    {
                        Excludes = new(run.Get(excludes)), ExcludesIgnoringCase = new(run.Get(excludesIgnoringCase), ignoreCase: true),
                        Includes = new(run.Get(includes)), IncludesIgnoringCase = new(run.Get(includesIgnoringCase), ignoreCase: true),
                    },
                    DryRun = run.Get(dryRun), DeleteIn = run.Get(delete) ? await DeleteScope.FindAsync(vault, found, choice.Path, run.Get(target), cancellationToken) : null, Verify = run.Get(verify), Sparse = !run.Get(noSparse),
                    OnIssue = issue =>
                    {
                        firstIssue ??= issue;
                        display.Issue(issue);
                    },
                    OnAction = run.Get(dryRun) ? action => display.Line(() => Tell(run, action)) : null,
                };
                if (request.DeleteIn is not null) guards.ConfirmDelete(run, found, request.DryRun);
                if (request.DeleteIn is { Paths.Count: 0 }) run.Report.Warn("--delete has no effect: no directory here was backed up as a whole.");
                if (!request.DryRun)
                {
                    var inPlace = BytePaths.Absolute(request.Target) == BytePaths.Absolute("/" + choice.Path);
                    await guards.ConfirmOverwriteAsync(run, inPlace, async () =>
                        await new TreeRestore(vault, run.Surroundings.Time).FindConflictAsync(request, cancellationToken) is { } path ? request.Target.TrimEnd('/') + path : null);
                }

                var restore = new TreeRestore(vault, run.Surroundings.Time);
                var started = run.Surroundings.Time.GetTimestamp();
                var result = await display.WhileAsync(() => restore.RunAsync(request, cancellationToken), restore.Meter.Read);
                ReportUnmatched(run, found, request, result);
                var relative = request is { DryRun: true, Target: "/" } ? await RelativeSources.FindAsync(vault, found, cancellationToken) : null;
                Summarise(run, found, result, request, relative, run.Surroundings.Time.GetElapsedTime(started));
                if (result.Failures > 0) throw new HoldfastException(ErrorKind.Conflict, "restore.incomplete", $"The restore had {(result.Failures == 1 ? "1 error" : $"{result.Failures} errors")}.",
                    NameText.ForPeople($"Other files are not affected. First error: {firstIssue!.Path}: {firstIssue.Message}"));
            });
    }

    private static void ReportUnmatched(Invocation run, Snapshot snapshot, RestoreRequest request, RestoreResult result)
    {
        if (request.Selection.IsAll) return;
        var what = result.Unmatched.Count > 0 ? NameText.ForPeople($"'{string.Join("', '", result.Unmatched)}'") : "the selection";
        var message = $"No file in snapshot {snapshot.ShortId} matches {what}.";
        if (!result.MatchedAny && result.Failures == 0)
        {
            throw new HoldfastException(ErrorKind.NotFound, "restore.no-match", message,
                $"List its paths with 'holdfast ls {snapshot.ShortId}'. With SNAPSHOT:DIR, patterns are relative to DIR.");
        }

        if (result.Unmatched.Count > 0 || result is { Files: 0, Deleted: 0, Failures: 0 }) run.Report.Warn(message);
    }

    // On the summary line itself, because a job reports only the last lines of output.
    private static string SideEffects(Snapshot snapshot, RestoreResult result) =>
        (snapshot.Facts.IsIncomplete ? "; the snapshot is incomplete" : "")
        + (result.Overwritten > 0 ? $"; overwritten: {result.Overwritten}" : "")
        + (result.Deleted > 0 ? $"; deleted: {result.Deleted}" : "")
        + (result.Preserved > 0 ? $"; kept because the backup skipped them: {result.Preserved}" : "")
        + (result.Unmatched.Count > 0 ? $"; not found: {NameText.ForPeople(string.Join(", ", result.Unmatched))}" : "");

    private static void Tell(Invocation run, RestoreAction action)
    {
        var kind = action.Kind.ToString().ToLowerInvariant();
        if (run.Json) run.Report.JsonLine(new("action", kind, ByteText.ToPrintable(action.Path), action.Bytes), RunLinesJson.Default.RestoreActionLine);
        else run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"{kind,-6} {SizeText.Format(action.Bytes),11}  {run.Report.Name(action.Path)}"));
    }

    private static void Summarise(Invocation run, Snapshot snapshot, RestoreResult result, RestoreRequest request, IReadOnlyDictionary<string, string>? relative, TimeSpan elapsed)
    {
        var line = new RestoreSummaryLine("summary", snapshot.Id, result.Files, result.Bytes, result.WrittenBytes, result.Deleted, result.VerifiedFiles, result.Failures, elapsed.TotalSeconds, request.DryRun,
            result.Overwritten, result.Preserved, [.. result.Unmatched.Select(ByteText.ToPrintable)], snapshot.Facts.IsIncomplete, relative);
        run.Report.Result(line, RunLinesJson.Default.RestoreSummaryLine, _ =>
        {
            if (request.DryRun) run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"Would restore {result.Files} files, {SizeText.Format(result.Bytes)}{SideEffects(snapshot, result)}. Dry run: nothing was written."));
            else run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"{(result.Failures > 0 ? "Incomplete restore of" : "Restored")} {result.Files} files, {SizeText.Format(result.Bytes)} ({SizeText.Format(result.WrittenBytes)} written) of {snapshot.ShortId} to {run.Report.Name(request.Target)} in {elapsed:h\\:mm\\:ss\\.f}{SideEffects(snapshot, result)}."));
            if (request.Verify && !request.DryRun) run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"Verified {result.VerifiedFiles} files."));
        });
    }
}
