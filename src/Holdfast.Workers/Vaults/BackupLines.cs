using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Backups;
using Holdfast.Protection.FileBackups;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Workers.Vaults;

/// <summary>Converts a backup's progress and outcome to restic's JSON lines, and to lines for a log.</summary>
internal static class BackupLines
{
    public static RunStatusLine ToLine(this BackupProgress at) =>
        new(
            "status",
            at.Elapsed.TotalSeconds,
            at.Remaining?.TotalSeconds,
            at.TotalsAreKnown && at.TotalBytes > 0 ? Math.Min(1, (double)at.BytesDone / at.TotalBytes) : null,
            at.TotalFiles,
            at.FilesDone,
            at.TotalBytes,
            at.BytesDone,
            (long)at.BytesPerSecond,
            at.CurrentPath is { } path ? ByteText.ToPrintable(path) : null
        );

    public static BackupSummaryLine ToLine(this BackupCounts counts, Snapshot snapshot, TimeSpan elapsed) =>
        new(
            "summary",
            counts.FilesNew,
            counts.FilesChanged,
            counts.FilesUnmodified,
            counts.DirectoriesNew,
            counts.DirectoriesChanged,
            counts.DirectoriesUnmodified,
            counts.DataBlobs,
            counts.TreeBlobs,
            counts.AddedBytes,
            counts.AddedPackedBytes,
            counts.ReadBytes,
            counts.Files,
            counts.ProcessedBytes,
            elapsed.TotalSeconds,
            snapshot.Id,
            snapshot.Parent?.ToString(),
            DryRun: false,
            [.. snapshot.Facts.MissedSources.Select(ByteText.ToPrintable)],
            LiveVolumes: snapshot.Facts.IsMachine ? snapshot.Facts.LiveVolumes : null,
            ChangedFiles: snapshot.Facts.ChangedFiles is [_, ..] changed ? changed : null
        );

    public static ImageBackupSummaryLine ToLine(this VolumeBackupResult result, Snapshot snapshot, TimeSpan elapsed) =>
        new(
            "summary",
            snapshot.Facts.Type == SnapshotType.Full ? "full" : "incremental",
            snapshot.Facts.Volumes[0],
            result.Info.Length,
            snapshot.Facts.UsedBytes,
            result.ReadBytes,
            result.NewBytes,
            result.AddedBytes,
            result.HeldBy.ToString().ToLowerInvariant(),
            result.MapReason,
            elapsed.TotalSeconds,
            snapshot.Id,
            snapshot.Parent?.ToString()
        );

    /// <summary>Says how each volume and database was read, and warns of each source without data.</summary>
    public static void Describe(this FileBackupOutcome outcome, Action<string> info, Action<string> warn)
    {
        foreach (var line in outcome.Machine is { } machine ? MachineTexts.Describe(machine) : [])
            info(line);
        if (outcome.ExcludedIndexCache is { } cache)
            info(NameText.ForPeople($"Excluded {cache}: the vault's index cache"));
        if (outcome.Dropped is { } dropped)
            info(dropped.Describe());
        foreach (var database in outcome.Result.Databases.Where(database => database.Problem is null))
            info(NameText.ForPeople(database.Describe()));
        foreach (var finding in outcome.Findings)
            warn($"{finding}.");
        if (outcome.Snapshot.Facts.Dropouts.Where(dropout => !dropout.IsMount).ToList() is [_, ..] skipped)
            warn(
                $"{Model.Points.Dropout.Describe(skipped)}. Holdfast's retention keeps that snapshot until you exclude "
                    + "the path, back up with --accept-change, or for a job run 'holdfast vault accept-change'."
            );
        if (outcome.Snapshot.Facts.Suspicion is { } suspicion)
            warn(
                $"The backup is suspect: {suspicion}. Holdfast's retention keeps that snapshot. If the change is "
                    + "intended, back up with --accept-change, or for a job run 'holdfast vault accept-change'."
            );
    }
}
