using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast backup PATH…</c></summary>
internal static class TreeBackupCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var options = new TreeBackupOptions();
        var verb = new Verb("backup", "Back up files, directories, a volume or the whole machine to a vault. Only new data is stored.",
            "holdfast backup --vault /srv/vault --password-file /etc/vault.password /home /etc",
            "holdfast backup --vault rest:https://backup.example:8000/office/ --exclude '*.tmp' --tag nightly /srv",
            "find /srv -newer /srv/last -print0 | holdfast backup --vault /srv/vault --files-from-raw -",
            "holdfast backup --vault /srv/vault --stdin-filename shop.sql --stdin-from-command -- pg_dump shop",
            "holdfast backup --vault /srv/vault --image /srv/machines/shop.img",
            "holdfast backup --vault /srv/vault --machine");
        options.AddTo(verb);
        return access.AddWritingTo(verb).Does(async (run, cancellationToken) =>
        {
            access.Locking(run).RequireEnabled();
            var display = new RunDisplay(run);
            if (options.IsImage(run))
            {
                var image = options.ReadImage(run, Warn);
                SealedNodeState.WarnOfImage(MachineBackupStep.StateDirectory(run), image.Path, Warn);
                await using var vault = await access.OpenAsync(run, cancellationToken);
                await ImageBackupStep.RunAsync(run, vault.Repository, image, display, cancellationToken);
                return;
            }

            var request = MachineBackupStep.WithoutNodeSecrets(run, options.Read(run, display.Issue, Warn, cancellationToken), Warn);
            if (run.Report.Verbosity > 1) request = request with { Trees = request.Trees with { OnItem = item => display.Item(item.Status.ToString().ToLowerInvariant(), item.Path, item.Size) } };
            await using var input = request.Stream;
            using var scan = new EarlyScan(request.Trees, run.Surroundings.Time);
            // A command that is to run first may change what is there.
            Action atWork = request.Stream is null && request.Hooks.Before is null && !options.IsMachine(run) ? scan.Begin : static () => { };
            await using var opened = await access.OpenAsync(run, atWork, cancellationToken);
            if (options.IsMachine(run)) request = request with { Machine = await MachineBackupStep.OptionsAsync(run, opened.Repository.Backend.Location, Warn, cancellationToken) };
            var backup = new SnapshotBackup(opened.Repository, run.Surroundings.Time);
            var started = run.Surroundings.Time.GetTimestamp();
            var (snapshot, result) = await display.WhileAsync(() => backup.RunAsync(request with { Trees = request.Trees with { Scan = scan } }, cancellationToken), () => backup.Progress);
            if (backup.Machine is { } machine && !run.Json)
            {
                foreach (var line in MachineTexts.Describe(machine)) run.Report.Info(line);
            }

            foreach (var database in result.Databases.Where(database => database.Problem is null && !run.Json)) run.Report.Info(NameText.ForPeople(database.Describe()));
            Summarise(run, snapshot, result, run.Surroundings.Time.GetElapsedTime(started), request.DryRun);
            if (result.Databases.Select(database => database.ToError()).FirstOrDefault(error => error is not null) is { } unprotected) throw unprotected;
            if (!result.IsComplete)
            {
                throw new HoldfastException(ErrorKind.Conflict, "backup.incomplete", "Some files could not be read and are not in the snapshot.", "See the warnings above; the rest is saved.");
            }

            if (snapshot.Facts.MissedSources is [var first, ..] missed)
            {
                var others = missed.Count > 1 ? $" and {missed.Count - 1} more" : "";
                throw new HoldfastException(ErrorKind.Conflict, "backup.source-empty", $"No data was backed up from {NameText.ForPeople(first)}{others}.",
                    "Check the source, its mount and the exclude patterns. If this is intended, add --allow-empty.");
            }

            void Warn(string warning) => display.Line(() => run.Report.Warn(NameText.ForPeople(warning)));
        });
    }

    private static void Summarise(Invocation run, Snapshot snapshot, BackupResult result, TimeSpan elapsed, bool dryRun)
    {
        var counts = result.Counts;
        var parent = result.IsSkipped && !dryRun ? snapshot.Id : snapshot.Parent?.ToString();
        var line = new BackupSummaryLine(
            "summary", counts.FilesNew, counts.FilesChanged, counts.FilesUnmodified, counts.DirectoriesNew, counts.DirectoriesChanged, counts.DirectoriesUnmodified, counts.DataBlobs, counts.TreeBlobs,
            counts.AddedBytes, counts.AddedPackedBytes, counts.ReadBytes, counts.Files, counts.ProcessedBytes, elapsed.TotalSeconds, dryRun || result.IsSkipped ? null : snapshot.Id, parent, dryRun,
            [.. snapshot.Facts.MissedSources.Select(ByteText.ToPrintable)], result.IsSkipped ? true : null, snapshot.Facts.IsMachine ? snapshot.Facts.LiveVolumes : null);
        run.Report.Result(line, RunLinesJson.Default.BackupSummaryLine, _ =>
        {
            if (run.Report.Quiet && !dryRun && !snapshot.Facts.IsIncomplete) return;
            run.Report.Detail(parent is null ? "No parent snapshot was used." : $"Compared with parent snapshot {parent[..8]}.");
            run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"Files:       {counts.FilesNew,9} new, {counts.FilesChanged,9} changed, {counts.FilesUnmodified,9} unmodified"));
            run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"Directories: {counts.DirectoriesNew,9} new, {counts.DirectoriesChanged,9} changed, {counts.DirectoriesUnmodified,9} unmodified"));
            run.Report.Detail($"Blobs:       {counts.DataBlobs,9} new data, {counts.TreeBlobs} new tree");
            run.Report.Line($"Added to the vault: {SizeText.Format(counts.AddedBytes)} ({SizeText.Format(counts.AddedPackedBytes)} stored); read: {SizeText.Format(counts.ReadBytes)}");
            run.Report.Line(string.Create(CultureInfo.InvariantCulture, $"Processed {Plural.Of(counts.Files, "file")}, {SizeText.Format(counts.ProcessedBytes)} in {elapsed:h\\:mm\\:ss\\.f}"));
            if (result.IsSkipped) run.Report.Line($"Nothing changed since snapshot {parent![..8]}, so no snapshot {(dryRun ? "would be" : "was")} saved.");
            if (dryRun) run.Report.Line("Dry run: nothing was written.");
            else if (!result.IsSkipped) run.Report.Line($"The snapshot {snapshot.ShortId} is saved{(snapshot.Facts.IsIncomplete ? " and marked incomplete" : "")}.");
        });
    }
}
