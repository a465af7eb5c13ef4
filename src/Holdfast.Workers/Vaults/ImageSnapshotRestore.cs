using Holdfast.Blocks.Exports;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Images;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Restores the image of a snapshot to a file or a device.</summary>
internal sealed class ImageSnapshotRestore(
    VaultRepository vault,
    Snapshot snapshot,
    IOperationReport report,
    TimeProvider time
)
{
    private string RepairNote => SnapshotRestore.RepairNoteOf(snapshot);

    public async Task<RestoreOutcome> RunAsync(
        StoredImage image,
        SnapshotRestoreOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.FileOption() is { } option)
            throw new UsageException(
                "image-option",
                $"Snapshot {snapshot.ShortId} is a volume image, so {option} does not apply.",
                "Remove the option."
            );
        var (target, source, started) = (options.Target, snapshot.Paths[0], time.GetTimestamp());
        Utf8Values.RequireUtf8(target, "--target");
        if (options.DryRun is not null)
        {
            var effect = Path.Exists(FileIn(target)) ? "overwrite" : "create";
            return new(
                [
                    $"Would {effect} {FileIn(target)} with the image of {source} ({SizeText.Format(image.Layout.Length)}) from snapshot {snapshot.ShortId}{RepairNote}.",
                    "Dry run: nothing was changed.",
                ],
                Files: Preview(image, target).Summary
            );
        }

        if (target.EndsWith('/'))
            Directory.CreateDirectory(target);
        target = FileIn(target);

        // A device has no length here. It may be the only place that is large enough.
        if (RepairNote.Length > 0 && new FileInfo(target) is { Exists: true, LinkTarget: null, Length: > 0 })
            throw SnapshotDefects.RepairedOverwrite(snapshot, target);
        await options.ConfirmOverwrite(snapshot, target == source, () =>
            Task.FromResult(Path.Exists(target) ? target : null)
        );
        var meter = new ImageMeter(target, time);
        var result = await report.WhileAsync(
            () =>
                image.Info.Disk is { BackingFile: not null, Format: { } format }
                    ? MergeAsync(format, target, options.Verify, meter, cancellationToken)
                    : new VolumeRestore(vault).RunAsync(image, target, options.Verify, meter, cancellationToken),
            meter.Read
        );
        WarnOfDevice(image.Info.Disk, target);

        var (length, elapsed) = (image.Layout.Length, time.GetElapsedTime(started));
        List<string> summary =
        [
            $"Restored the image of {source} ({SizeText.Format(length)}) from snapshot {snapshot.ShortId} to {target} in {SnapshotRestore.Format(elapsed)}{RepairNote}",
            $"Written: {SizeText.Format(result.WrittenBytes)}; zeroed: {SizeText.Format(result.ClearedBytes)}; unchanged: {SizeText.Format(result.KeptBytes)}.",
        ];
        if (options.Verify)
            summary.Add($"Verified the whole image{RepairNote}.");
        return new(
            summary,
            Image: new(
                "summary",
                snapshot.Id,
                target,
                length,
                result.WrittenBytes,
                result.ClearedBytes,
                result.KeptBytes,
                options.Verify,
                elapsed.TotalSeconds
            )
        );
    }

    /// <summary>The file or device that a restore would write, and whether it exists.</summary>
    public RestorePreview Preview(StoredImage image, string target)
    {
        var (file, length) = (FileIn(target), image.Layout.Length);
        var exists = Path.Exists(file);
        return new(
            [new("action", exists ? "update" : "create", file, length)],
            [],
            new(
                "summary",
                snapshot.Id,
                FilesRestored: 1,
                BytesRestored: length,
                BytesWritten: 0,
                Deleted: 0,
                FilesVerified: 0,
                Failures: 0,
                SecondsElapsed: 0,
                DryRun: true,
                Overwritten: exists ? 1 : 0,
                Preserved: 0,
                Unmatched: [],
                snapshot.Facts.IsIncomplete,
                RelativeSources: null,
                TargetWarnings: !exists && RestoreTargetCheck.OfWhole(file, length) is [_, ..] warnings
                    ? warnings
                    : null
            )
        );
    }

    private string FileIn(string target) =>
        target.EndsWith('/') || Directory.Exists(target)
            ? Path.Join(target, Path.GetFileName(snapshot.Paths[0]))
            : target;

    // The backing files on disk may have changed since, and other VMs may use them, so they are not touched.
    private async Task<ImageRestoreResult> MergeAsync(
        string format,
        string target,
        bool verify,
        ImageMeter meter,
        CancellationToken cancellationToken
    )
    {
        report.Warn(
            $"The image has backing files. They are merged into one {format} file, which has no internal snapshots."
        );
        var request = new ExportRequest(format, BytePaths.Resolve(target) ?? Path.GetFullPath(target), Overwrite: true)
        {
            Progress = meter,
            Verify = verify,
            Warn = report.Warn,
            KeepsAccess = true,
        };
        var result = await ImageExport.RunAsync(vault, snapshot, request, time, cancellationToken);
        return new(result.AllocatedBytes, 0, 0);
    }

    private void WarnOfDevice(ImageDescription? disk, string target)
    {
        if (disk is null || VolumeSource.SectorSizeOf(target) is not { } sectorSize)
            return;
        if (disk.IsContainer)
            report.Warn(
                $"{target} now holds a {disk.Format} file. For the guest's disk, use 'holdfast export --format raw'."
            );
        else if (disk.SectorSize is { } original && original != sectorSize)
        {
            report.Warn(
                $"The image had sectors of {original} bytes, but {target} has {sectorSize}. A partition table in it "
                    + $"is found only through 'losetup --sector-size {original} --partscan'."
            );
        }
    }
}
