using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.InstantRestores;
using Holdfast.Cli.Mounts;
using Holdfast.Cli.Recoveries;
using Holdfast.Cli.Roles.InstantRestores;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Recoveries.InstantRestores;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast restore --target DIR SNAPSHOT</c></summary>
internal static class TreeRestoreCommand
{
    public static Verb Create()
    {
        var (access, filter, snapshot) = (new VaultAccess { LogsToOutput = true }, new SnapshotChoiceOptions(), SnapshotChoiceOptions.One());
        var target = new Option<string>("--target", "-t") { Description = "The directory to restore into. For a volume image, the file or device to overwrite.", HelpName = "DIR|FILE|DEVICE", Required = true };
        var excludes = Arguments.Repeated("--exclude", "Exclude paths that match a pattern, such as *.tmp or /srv/*/cache.", "PATTERN");
        var excludesIgnoringCase = Arguments.Repeated("--iexclude", "Like --exclude, but ignore case.", "PATTERN");
        var includes = Arguments.Repeated("--include", "Restore only paths that match a pattern.", "PATTERN");
        var includesIgnoringCase = Arguments.Repeated("--iinclude", "Like --include, but ignore case.", "PATTERN");
        excludes.Aliases.Add("-e");
        includes.Aliases.Add("-i");
        var inside = new InsideImageOptions();
        var verify = new Option<bool>("--verify") { Description = "Read the restored files back and compare them." };
        var delete = new Option<bool>("--delete") { Description = "Delete files that are not in the snapshot from the directories that were backed up. Files that the backup skipped and other mounts are kept." };
        var noSparse = new Option<bool>("--no-sparse") { Description = "Write zeros instead of creating sparse files." };
        var sparse = new Option<bool>("--sparse") { Description = "Create sparse files. This is the default." };
        var dryRun = new Option<bool>("--dry-run", "-n") { Description = "Show what would be done without writing anything." };
        var guards = new RestoreGuards();
        var instant = new InstantRestoreOptions();
        var role = new RoleOptions();
        return filter.AddTo(access.AddTo(role.AddTo(instant.AddTo(inside.AddTo(new Verb("restore", "Restore files or an image from a snapshot; for lost nodes, see 'recover'. Existing files are compared, and replaced if they differ.",
            "holdfast restore --vault /srv/vault --password-file /etc/vault.password --target /tmp/restored latest",
            "holdfast restore --vault /srv/vault --target /srv/shop --include '*.sql' 1a2b3c4d:/srv/shop",
            "holdfast restore --vault /srv/vault --target /srv/shop --instant latest:/srv/shop",
            "holdfast restore --vault /srv/vault --target /dev/vg/shop --path /srv/machines/shop.img latest")
            { snapshot, target, excludes, excludesIgnoringCase, includes, includesIgnoringCase, verify, delete, sparse,
                noSparse, guards.OwnershipByName, guards.NumericOwners, guards.ReplaceSource,
                dryRun, guards.Overwrite, guards.NoOverwrite, guards.Yes })))))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                // An unset shell variable must not turn the restore of one file into that of everything.
                if (run.Get(includes).Concat(run.Get(includesIgnoringCase)).Append(run.Get(target)).Contains(""))
                    throw new UsageException("invalid", "--target, --include and --iinclude cannot be empty.", "Nothing was changed.");
                foreach (var (one, opposite) in ((Option, Option)[])[(guards.Overwrite, guards.NoOverwrite), (sparse, noSparse)])
                {
                    if (run.Has(one) && run.Has(opposite)) throw new UsageException("option-conflict", $"{one.Name} cannot be combined with {opposite.Name}.", "Remove one of them.");
                }

                var (insideImage, byName) = (inside.Read(run), guards.ReadOwnership(run));
                var choice = SnapshotChoice.Parse(run.Get(snapshot));
                InstantTreeRestore Instant() => new(run.ForRecovery(), choice.Path, run.Get(target))
                {
                    OwnershipByName = byName, ReplacesSource = run.Get(guards.ReplaceSource),
                };
                if (role.IsSet(run))
                {
                    var keys = await RestoreKeys.CreateAsync(run, access, instant, run.Get(target), cancellationToken);
                    var resource = await keys.ForSnapshotAsync(
                        run.Get(snapshot), filter.Read(run), Instant(), cancellationToken);
                    await role.DeclareAsync(run, resource, cancellationToken);
                    return (int)ExitCode.Ok;
                }

                if (instant.IsChosen(run))
                {
                    var request = InstantTreeOptions.Request(
                        run, run.Get(snapshot), Instant(), access, filter.Read(run));
                    return await InstantRestoreCommand.RunAsync(run, instant.Apply(run, request), cancellationToken);
                }

                await using var opened = await access.OpenAsync(run, cancellationToken);
                var vault = await opened.ReadableAsync(cancellationToken);
                var display = new RunDisplay(run);
                Action<RestoreAction> list = display.Item;
                var options = new SnapshotRestoreOptions
                {
                    Target = run.Get(target), Verify = run.Get(verify), NoSparse = run.Get(noSparse), Inside = insideImage,
                    Excludes = run.Get(excludes), ExcludesIgnoringCase = run.Get(excludesIgnoringCase), Includes = run.Get(includes), IncludesIgnoringCase = run.Get(includesIgnoringCase),
                    ConfirmOverwrite = (_, inPlace, findConflict) =>
                        guards.ConfirmOverwriteAsync(run, inPlace, findConflict),
                    ConfirmDelete = run.Get(delete) ? found => guards.ConfirmDelete(run, found, run.Get(dryRun)) : null,
                    Overwrite = OverwriteOption.Parse(run.Get(guards.Overwrite)), OwnershipByName = byName,
                    ReplacesSource = run.Get(guards.ReplaceSource),
                    DryRun = run.Get(dryRun) ? list : null, OnAction = run.Report.Verbosity > 1 ? list : null,
                };
                var time = run.Surroundings.Time;
                var which = await SnapshotChoiceOptions.WithClusterAsync(run, filter.Read(run), isNeeded: true,
                    cancellationToken);
                var restore =
                    await SnapshotRestore.FindAsync(vault, choice, which, options, display, time, cancellationToken);
                run.Report.Detail(run.Report.Name($"Restoring snapshot {restore.Snapshot.ShortId} of "
                    + $"{string.Join(' ', restore.Snapshot.Paths)} to {run.Get(target)}."));
                return Conclude(run, await restore.RunAsync(cancellationToken));
            });
    }

    /// <summary>Prints the summary, and fails if the restore is incomplete.</summary>
    public static int Conclude(Invocation run, RestoreOutcome outcome)
    {
        if (outcome.Image is { } image) run.Report.Result(image, RunLinesJson.Default.ImageRestoreSummaryLine, _ => Print());
        else run.Report.Result(outcome.Files!, RunLinesJson.Default.RestoreSummaryLine, _ => Print());
        return (outcome.Failure ?? outcome.Lack) is { } failure ? throw failure : (int)ExitCode.Ok;

        void Print()
        {
            // Even with --quiet, a restore that left something out says so.
            if (run.Report.Quiet && outcome is { Failure: null, Files: null or { DryRun: false, FilesSkipped: 0 } }) return;
            foreach (var line in outcome.Summary) run.Report.Line(run.Report.Name(line));
        }
    }
}
