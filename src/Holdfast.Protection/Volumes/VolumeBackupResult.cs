using Holdfast.Protection.ChangedBlocks;
using Holdfast.Protection.Images;
using Holdfast.Protection.Ranges;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Volumes;

/// <summary>What a backup of a volume did. The snapshot record is the caller's to write; then <see cref="Commit"/>.</summary>
public sealed record VolumeBackupResult
{
    /// <summary>Gets the tree of the image's directory.</summary>
    public required BlobId Tree { get; init; }

    /// <summary>Gets what its <c>image.json</c> says.</summary>
    public required ImageInfo Info { get; init; }

    /// <summary>Gets what the image's backup counted; null when the volume was not written since the parent and nothing was done.</summary>
    public ImageBackupResult? Image { get; init; }

    /// <summary>Gets how much of the volume is neither a hole nor known to be free, in bytes; null when nothing was done.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>Gets how the state was held while it was read.</summary>
    public required SnapshotKind HeldBy { get; init; }

    /// <summary>Gets whether the image is of one instant. It is, unless nothing held a source that may have been written.</summary>
    public SnapshotConsistency Consistency { get; init; } = SnapshotConsistency.Crash;

    /// <summary>Gets why the image cannot be relied on, as a clause that begins with a path; null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets why the map of changed blocks was not used; null when it was.</summary>
    public string? MapReason { get; init; }

    /// <summary>Gets where the map was wrong. Not empty is an error event: the file system or what is below it lies.</summary>
    public RangeSet Mismatches => Image?.Mismatches ?? RangeSet.Empty;

    /// <summary>Gets the backups of the backing files, nearest first.</summary>
    public IReadOnlyList<(string Path, VolumeBackupResult Result)> BackingFiles { get; init; } = [];

    /// <summary>Gets how many bytes were read, with those of the backing files.</summary>
    public long ReadBytes => (Image?.ReadBytes ?? 0) + BackingFiles.Sum(file => file.Result.ReadBytes);

    /// <summary>Gets how many bytes were new to the vault, with those of the backing files.</summary>
    public long NewBytes => (Image?.NewBytes ?? 0) + BackingFiles.Sum(file => file.Result.NewBytes);

    /// <summary>Gets how many bytes the vault grew by, with those of the backing files.</summary>
    public long AddedBytes => (Image?.AddedBytes ?? 0) + BackingFiles.Sum(file => file.Result.AddedBytes);

    internal string? SupersededState { get; init; }

    /// <summary>Returns the error with which the backup ends after it has saved an incomplete snapshot.</summary>
    public HoldfastException? FindError() =>
        Problem is null
            ? null
            : new(
                ErrorKind.Conflict,
                "backup.incomplete",
                $"{Problem}, so the snapshot is incomplete.",
                "Back it up again once nothing writes to it. A volume snapshot of LVM, btrfs or XFS holds it still.");

    /// <summary>Gives up what only the parent needed. After the snapshot is recorded, and not before: until then the next backup continues the parent.</summary>
    public void Commit()
    {
        if (SupersededState is { } state) Reflink.Remove(state);
        foreach (var file in BackingFiles) file.Result.Commit();
    }
}
