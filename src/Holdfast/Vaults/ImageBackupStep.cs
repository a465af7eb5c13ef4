using System.Globalization;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast backup --image</c>, once the vault is open.</summary>
internal static class ImageBackupStep
{
    public static async Task RunAsync(Invocation run, VaultRepository vault, VolumeSnapshotRequest request, RunDisplay display, CancellationToken cancellationToken)
    {
        var time = run.Surroundings.Time;
        var started = time.GetTimestamp();
        var meter = new ImageMeter(request.Path, time);
        var (snapshot, result) = await display.WhileAsync(() => new VolumeSnapshotBackup(vault, time).RunAsync(request with { Progress = meter }, cancellationToken), meter.Read);
        Summarise(run, snapshot, result, time.GetElapsedTime(started));
        if (result.FindError() is { } incomplete) throw incomplete;
    }

    private static void Summarise(Invocation run, Snapshot snapshot, VolumeBackupResult result, TimeSpan elapsed)
    {
        var isFull = snapshot.Facts.Type == SnapshotType.Full;
        var (read, added, packed) = (result.ReadBytes, result.NewBytes, result.AddedBytes);
        run.Report.Result(result.ToLine(snapshot, elapsed), RunLinesJson.Default.ImageBackupSummaryLine, _ =>
        {
            run.Report.Info($"Image: {SizeText.Format(result.Info.Length)}, of which {SizeText.Format(snapshot.Facts.UsedBytes)} used; read: {SizeText.Format(read)}");
            if (result.Info.Disk is { IsContainer: true, Format: var format }) run.Report.Info($"Format: {format}");
            foreach (var (file, _) in result.BackingFiles) run.Report.Info($"Backing file: {run.Report.Name(file)}");
            if (snapshot.Parent is not null && isFull) run.Report.Info($"Everything was read: {result.MapReason}.");
            run.Report.Info(string.Create(CultureInfo.InvariantCulture, $"Added to the vault: {SizeText.Format(added)} ({SizeText.Format(packed)} stored) in {elapsed:h\\:mm\\:ss\\.f}"));
            var mark = snapshot.Facts.IsIncomplete ? " and marked incomplete" : "";
            run.Report.Info($"The snapshot {snapshot.ShortId} is saved{mark}.");
        });
    }
}
