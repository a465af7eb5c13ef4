using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Hooks;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;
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
            var hooks = options.ReadHooks(run);
            try
            {
                await RunAsync(run, options, access, hooks, cancellationToken);
            }
            catch (Exception error) when (hooks.PostCommandFailure is not null)
            {
                run.Report.Warn(error.Message);
            }

            if (hooks.PostCommandFailure is { } failure) throw failure;
        });
    }

    private static async Task RunAsync(
        Invocation run, TreeBackupOptions options, VaultAccess access, BackupHooks hooks, CancellationToken token)
    {
        var (display, time) = (new RunDisplay(run), run.Surroundings.Time);
        var node = new LocalNode(run.Variable("HOLDFAST_STATE"), Warn);
        if (options.IsImage(run))
        {
            var image = options.ReadImage(run, Warn) with { Hooks = hooks };
            node.WarnOfImage(image.Path);
            await using var vault = await access.OpenAsync(run, token);
            await ImageBackupStep.RunAsync(run, vault.Repository, image, display, token);
            return;
        }

        var request = options.Read(run, display.Issue, Warn, token);
        var trees = node.WithoutSecrets(request.Trees) with { OnItem = run.Report.Verbosity > 1 ? List : null };
        await using var input = request.Stream;
        using var scan = new EarlyScan(trees, time);
        // A pre-command may change the files.
        var scansEarly = input is null && !hooks.HasPreCommand && !options.IsMachine(run);
        await using var opened = await access.OpenAsync(run, scansEarly ? scan.Begin : static () => { }, token);
        var machine = options.IsMachine(run)
            ? await node.CreateMachineOptionsAsync(run.Socket, opened.Repository.Backend.Location, time, token)
            : null;
        request = request with { Trees = trees with { Scan = scan }, Machine = machine, Hooks = hooks };
        request = request with { OwnMountPoints = node.ListMountPoints() };
        var (backup, started) = (new FileBackup(opened.Repository, time), time.GetTimestamp());
        var outcome = await display.WhileAsync(() => backup.RunAsync(request, token), () => backup.Progress);
        outcome.Describe(run.Json ? static _ => { } : run.Report.Info, Warn);
        Summarise(run, outcome.Snapshot, outcome.Result, time.GetElapsedTime(started), request.DryRun);
        if (outcome.FindError("add --allow-empty") is { } incomplete) throw incomplete;

        void List(BackupItem item) => display.Item(item.Status.ToString().ToLowerInvariant(), item.Path, item.Size);
        void Warn(string warning) => display.Line(() => run.Report.Warn(NameText.ForPeople(warning)));
    }

    private static void Summarise(Invocation run, Snapshot snapshot, BackupResult result, TimeSpan elapsed, bool dryRun)
    {
        var counts = result.Counts;
        var parent = result.IsSkipped && !dryRun ? snapshot.Id : snapshot.Parent?.ToString();
        var line = counts.ToLine(snapshot, elapsed) with { Parent = parent, DryRun = dryRun };
        if (dryRun || result.IsSkipped)
            line = line with { SnapshotId = null, Skipped = result.IsSkipped ? true : null };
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
