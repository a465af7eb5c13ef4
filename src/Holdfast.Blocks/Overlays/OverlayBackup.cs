using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Overlays;

/// <summary>
/// Names the backup chain of one disk of a recovery. It shares no host, path, volume or tag with the original, whose
/// backups, retention and RPO must not count what a recovery wrote.
/// </summary>
/// <param name="ContinuesOriginal">Uses the original's chain instead, because the disk has replaced that volume.</param>
public sealed record OverlayChain(string RecoveryId, string RecoveryName, int Disk, bool ContinuesOriginal = false)
{
    /// <summary>Gets the volume that the disk was built for, if the original is a snapshot of files.</summary>
    public BuiltVolume? Built { get; init; }

    public string Host => $"recovery-{RecoveryName}";

    public string Path => $"/recovery/{RecoveryId}/disk-{Disk}.img";

    public string Volume => $"recovery-{RecoveryId}-{Disk}";
}

/// <summary>A role's disk, whose files were restored into a new file system.</summary>
/// <param name="Id"><c>ROLE/RESOURCE</c>.</param>
public sealed record BuiltVolume(string Id, string ClusterId, string? Uuid);

/// <summary>Saves a disk that is in use as a new image snapshot in the vault that it is based on.</summary>
public sealed class OverlayBackup(VaultRepository served, TimeProvider time)
{
    public async Task<(Snapshot Snapshot, ImageBackupResult Result)> RunAsync(
        OverlayDisk disk,
        Snapshot original,
        OverlayChain chain,
        CancellationToken cancellationToken
    )
    {
        var isSameChain = chain is { ContinuesOriginal: true, Built: null };
        if (isSameChain && (original.Facts.VmDisks.Count > 0 || disk.IsOnContainer))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "image.not-one",
                $"Snapshot {original.ShortId} holds {(disk.IsOnContainer ? "a container file" : "files")}, so the raw image of one disk cannot continue its chain.",
                "Back up the disk as a chain of its own."
            );
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disk.Closing);

        // The served index may list blobs that were pruned since. Deduplicating against it would lose data.
        await using var vault = served.Reopen(new() { Time = time });
        await using var held = await VaultLock.ShareAsync(vault, time, linked.Token);
        return await held.WhileHeldAsync(
            async token =>
            {
                await vault.LoadIndexAsync(token);
                var isOriginalKept = (await SnapshotFiles.ListAsync(vault, (_, _) => { }, token)).Any(one =>
                    one.Tree == original.Tree
                );
                var isOriginalIntact =
                    isOriginalKept && disk.Image is not null && await vault.CanReuseAllAsync(original.Tree, token);
                var started = time.GetLocalNow();
                var result = await disk.BackUpAsync(new(vault, vault, new()), isOriginalIntact, token);
                var path = isSameChain ? original.Paths[0] : chain.Path;
                var root = await ImagePlace.SaveAsync(vault, path, result.Tree, token);
                var snapshot = NewSnapshot.Of(started, root, parent: null) with
                {
                    Hostname = chain.Host,
                    Paths = [path],
                    Tags = original.HasTag(ReservedTags.Repaired) ? [ReservedTags.Repaired] : [],
                    Summary = new()
                    {
                        BackupStart = started,
                        BackupEnd = time.GetLocalNow(),
                        FilesNew = 1,
                        DataAdded = result.NewBytes,
                        DataAddedPacked = result.AddedBytes,
                        TotalFilesProcessed = 1,
                        TotalBytesProcessed = disk.Length,
                    },
                    Facts = new()
                    {
                        Type = result.KeptBytes == 0 ? SnapshotType.Full : SnapshotType.Incremental,
                        Consistency = SnapshotConsistency.Crash,
                        DeltaBytes = result.NewBytes,
                        UsedBytes = original.Facts.UsedBytes,
                        Node = HostName.Current,
                        Volumes = [chain.Volume],
                    },
                };
                if (chain.ContinuesOriginal)
                    snapshot = chain.Built is { } volume ? OfVolume(volume, snapshot) : InChainOf(original, snapshot);
                var saved = await new SnapshotRecorder().WriteAsync(vault, held, snapshot, token);
                disk.RecordBackup(new(saved.Id, saved.Time));
                return (saved, result);
            },
            linked.Token
        );
    }

    // A hold, the trash and the name of a job's run belong to the one snapshot that has them.
    private static Snapshot InChainOf(Snapshot original, Snapshot snapshot) =>
        snapshot with
        {
            Hostname = original.Hostname,
            Tags = [.. snapshot.Tags, .. original.Tags.Where(NamesChain)],
            Facts = snapshot.Facts with
            {
                Volumes = original.Facts.Volumes,
                Rest = original.Facts.Rest,
                Cluster = original.Facts.Cluster,
                FileSystems = original.Facts.FileSystems,
            },
        };

    // The latest snapshot of the file backup's host must remain one of files, so the image gets a host of its own.
    private static Snapshot OfVolume(BuiltVolume volume, Snapshot snapshot) =>
        snapshot with
        {
            Facts = snapshot.Facts with
            {
                Volumes = [volume.Id],
                Rest = SnapshotRest.None,
                Cluster = volume.ClusterId,
                FileSystems = volume.Uuid is { } uuid ? [(volume.Id, uuid)] : [],
            },
        };

    private static bool NamesChain(string tag) =>
        !ReservedTags.IsReserved(tag) || tag.StartsWith("hf:thing=", StringComparison.Ordinal);
}
