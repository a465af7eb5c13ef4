using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery;

/// <summary>The images that a recovery saves of disks before it erases them (ADR 100).</summary>
/// <remarks>Their host and volume ID are their own, so no chain includes them, not even for an earlier release.</remarks>
internal static class SafetyCopies
{
    public const string Host = "safety-copy";

    /// <summary>The tag of a copy of a disk that had no recognizable content.</summary>
    public const string NoFileSystemTag = "no-file-system";

    /// <param name="item">What the disk is, such as <c>db/data</c>.</param>
    public static bool IsOf(Snapshot snapshot, string item) =>
        snapshot.Facts.IsSafetyCopy && snapshot.Facts.Volumes.Contains(VolumeIdOf(item));

    /// <summary>Saves a whole disk that nothing writes to. Free blocks are read too, as a damaged file system's maps may be wrong.</summary>
    /// <param name="vault">With its index loaded, under the <paramref name="held"/> lock.</param>
    public static async Task<Snapshot> SaveAsync(
        VaultRepository vault,
        VaultLock held,
        SafetyCopyRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var begun = time.GetLocalNow();
        using var source = VolumeSource.Open(request.Device);
        vault.ConfirmPacks(warn: null, time);
        var backup = new ImageBackup(vault, vault, new() { Progress = request.Progress });
        var image = await backup.RunAsync(new() { Source = source }, cancellationToken);
        var root = await ImagePlace.SaveAsync(vault, request.Device, image.Tree, cancellationToken);
        var snapshot = NewSnapshot.Of(request.Time ?? begun, root, parent: null) with
        {
            Paths = [Path.GetFullPath(request.Device)],
            Hostname = Host,
            Tags = request.HasFileSystem ? [] : [NoFileSystemTag],
            Summary = new()
            {
                BackupStart = begun,
                BackupEnd = time.GetLocalNow(),
                FilesNew = 1,
                DataAdded = image.NewBytes,
                DataAddedPacked = image.AddedBytes,
                TotalFilesProcessed = 1,
                TotalBytesProcessed = source.Length,
            },
            Facts = new()
            {
                Type = SnapshotType.Full,
                IsSafetyCopy = true,
                Consistency = SnapshotConsistency.Crash,
                Cluster = request.Cluster,
                Volumes = [VolumeIdOf(request.Item)],
            },
        };
        return await new SnapshotRecorder().WriteAsync(vault, held, snapshot, cancellationToken);
    }

    private static string VolumeIdOf(string item) => $"{Host}:{item}";
}
