using System.Globalization;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Volumes;

/// <summary>A whole backup of one volume: lock, commands before and after, parent, image, snapshot, and only then what the parent alone needed is given up.</summary>
/// <param name="vault">Opened; its index is loaded here.</param>
/// <param name="time">The clock.</param>
public sealed class VolumeSnapshotBackup(VaultRepository vault, TimeProvider time)
{
    private const int DigitsOfVault = 8;

    /// <summary>Returns the job that owns the volume snapshots of a request that names none.</summary>
    public static string DefaultJobOf(VaultRepository vault) => $"vault-{vault.Config.Id[..DigitsOfVault]}";

    /// <summary>Backs up, and returns the snapshot with what was done.</summary>
    /// <exception cref="HoldfastException"><c>volume.*</c>, <c>image.*</c>, <c>freeze.*</c>, <c>lock.*</c>, <c>snapshot.*</c>, <c>hook.failed</c>, or what the vault says.</exception>
    public Task<(Snapshot Snapshot, VolumeBackupResult Result)> RunAsync(VolumeSnapshotRequest request, CancellationToken cancellationToken) =>
        request.Hooks.RunLockedAsync(
            vault, (held, going) => RunLockedAsync(request, held, going), static done => done.Result.Problem is null,
            time, cancellationToken);

    private async Task<(Snapshot Snapshot, VolumeBackupResult Result)> RunLockedAsync(VolumeSnapshotRequest request, VaultLock held, CancellationToken cancellationToken)
    {
        var (begun, path) = (time.GetLocalNow(), Path.GetFullPath(request.Path));
        using (var source = VolumeSource.Open(path))
        {
            // It can be read: better said in the words of a volume than in those of whoever asks for its id.
            if (source.Length == 0)
                throw new HoldfastException(ErrorKind.Conflict, "backup.source-empty", $"Image source '{path}' has a size of zero. No snapshot was saved.", "Check the device or file.");
        }

        var volume = request.Volume ?? await VolumeIdentity.OfAsync(path, request.Host, cancellationToken);
        vault.ConfirmPacks(request.OnWarning, time);
        var (parent, image) = await ParentAsync(request, volume, request.Time ?? begun, cancellationToken);
        var chain = await new ImageChain(request).FindAsync();
        var canResume = BlobId.TryParse(request.Resume?.Tree ?? "", out var resumed)
            && await vault.CanReuseAllAsync(resumed, cancellationToken);
        var options = new VolumeBackupOptions
        {
            // Of each vault its own: the chain of one must not lose its kept state to a backup to another.
            Job = request.Job ?? DefaultJobOf(vault),
            Run = request.Run ?? begun.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture),
            Resume = canResume ? request.Resume : null,
            Audit = request.ReadAll,
            FreezeNotes = request.FreezeNotes,
            Image = new() { Progress = request.Progress, OnCheckpoint = request.OnCheckpoint },
        };
        var restore = await ImageRestores.FindAsync(path, cancellationToken);
        List<(string Path, VolumeBackupResult Result)> files = [];
        foreach (var (file, disk) in chain)
        {
            // A checkpoint is of the image itself. An unchanged backing file is not read again anyway.
            var (earlier, own) = file == path ? (image, options) : (await EarlierAsync(parent, file, cancellationToken), options with { Resume = null, Image = new() });
            own = own with { Disk = disk == ImageDescription.Unknown ? null : disk };
            files.Add((file, await new VolumeBackup(vault, vault, time).RunAsync(file, earlier, own, cancellationToken)));
            Warn(request, file, files[^1].Result);
        }

        var result = files.Any(file => file.Result.Consistency == SnapshotConsistency.Live) ? files[0].Result with { Consistency = SnapshotConsistency.Live } : files[0].Result;
        var problem = restore is null
            ? files.Select(file => file.Result.Problem).FirstOrDefault(one => one is not null)
            : $"'{path}' holds the unfinished instant restore {restore}";
        result = result with { BackingFiles = files[1..], Problem = problem };

        var root = await ImagePlace.SaveAsync(vault, [.. files.Select(file => (file.Path, file.Result.Tree))], cancellationToken);
        var snapshot = NewSnapshot.Of(request.Time ?? begun, root, parent) with
        {
            Paths = [path],
            Hostname = request.Host,
            Tags = request.Tags,
            Summary = SummaryOf(result, begun, parent),
            Facts = new()
            {
                Type = image is null || result is { Image: not null, MapReason: not null } ? SnapshotType.Full : SnapshotType.Incremental,
                Consistency = result.Consistency,
                IsIncomplete = problem is not null,
                MissedSources = problem is null ? [] : [path],
                DeltaBytes = result.NewBytes,
                UsedBytes = result.UsedBytes ?? parent?.Facts.UsedBytes,
                Node = HostName.Current,
                Volumes = [volume],
            },
        };
        var saved = await request.Recorder.WriteAsync(vault, held, snapshot, cancellationToken);
        result.Commit();
        return (saved, result);
    }

    /// <summary>The last snapshot of the chain with its image. One that cannot be read ends the chain, and not the protection: everything is read anew.</summary>
    private async Task<(Snapshot? Snapshot, StoredImage? Image)> ParentAsync(VolumeSnapshotRequest request, string volume, DateTimeOffset notAfter, CancellationToken cancellationToken)
    {
        var snapshots = await SnapshotFiles.ListAsync(vault, (_, _) => { }, cancellationToken);
        var chain = new SnapshotFilter { Volumes = [volume] };
        var parent = request.Parent is { } name ? SnapshotChoice.Parse(name).Find(snapshots, chain)
            : snapshots.NotAfter(notAfter).NewestFirst().FirstOrDefault(chain.Matches);
        if (parent is null) return (null, null);
        if (!await vault.CanReuseAllAsync(parent.Tree, cancellationToken))
        {
            request.OnWarning?.Invoke($"Snapshot {parent.ShortId} lost data, so everything is read.");
            return (null, null);
        }

        try
        {
            var image = await ImageSnapshot.FindAsync(vault, parent, cancellationToken);
            if (image is null && request.Parent is not null) throw new HoldfastException(ErrorKind.Invalid, "image.not-one", $"Snapshot {parent.ShortId} is not a volume image.", "Choose another --parent, or omit it.");
            // What of it a repair found lost is missing in each image that goes on with it: only what changed is read.
            if (image is not null && request.Parent is null && snapshots.OfHost(parent.Hostname)
                .Any(one => one.LastingId == parent.LastingId && one.HasTag(ReservedTags.Repaired)))
            {
                request.OnWarning?.Invoke($"Snapshot {parent.ShortId} lost data and was repaired, so everything is read.");
                return (null, null);
            }

            return image is null ? (null, null) : (parent, image);
        }
        catch (HoldfastException damaged) when (damaged.Kind is ErrorKind.Conflict or ErrorKind.NotFound && request.Parent is null)
        {
            request.OnWarning?.Invoke($"Snapshot {parent.ShortId} cannot be used as the parent, so everything is read: {damaged.Message}");
            return (null, null);
        }
    }

    private async Task<StoredImage?> EarlierAsync(Snapshot? parent, string backingFile, CancellationToken cancellationToken)
    {
        try
        {
            return parent is null ? null : await ImagePlace.FindAsync(vault, parent.Tree, backingFile, cancellationToken);
        }
        catch (HoldfastException unusable) when (unusable.Kind != ErrorKind.Unavailable)
        {
            return null; // All of it is read.
        }
    }

    private static void Warn(VolumeSnapshotRequest request, string path, VolumeBackupResult result)
    {
        if (result is { Consistency: SnapshotConsistency.Live, Problem: null })
        {
            request.OnWarning?.Invoke(Native.VolumeCalls.Stat(path).IsBlockDevice
                ? $"'{path}' was read live: its file system is mounted, here or on another host, or was not unmounted cleanly. If it was written to meanwhile, the image is inconsistent."
                : $"'{path}' was read live, because its file system does not support reflinks. If it was written to meanwhile, the image is inconsistent.");
        }

        if (!result.Mismatches.IsEmpty)
        {
            request.OnWarning?.Invoke($"Changed block tracking missed {result.Mismatches.TotalBytes} bytes of '{path}'. They are in this snapshot, and tracking is now disabled. Check dmesg for disk errors.");
        }
    }

    private SnapshotSummary SummaryOf(VolumeBackupResult result, DateTimeOffset begun, Snapshot? parent)
    {
        var isSame = result.Image is null;
        return new()
        {
            BackupStart = begun, BackupEnd = time.GetLocalNow(),
            FilesNew = parent is null ? 1 : 0, FilesChanged = parent is not null && !isSame ? 1 : 0, FilesUnmodified = parent is not null && isSame ? 1 : 0,
            DataAdded = result.NewBytes, DataAddedPacked = result.AddedBytes, TotalFilesProcessed = 1, TotalBytesProcessed = result.Info.Length,
        };
    }
}
