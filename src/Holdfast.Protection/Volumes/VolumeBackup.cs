using Holdfast.Linux.Qemu;
using Holdfast.Protection.Allocation;
using Holdfast.Protection.ChangedBlocks;
using Holdfast.Protection.Images;
using Holdfast.Protection.Native;
using Holdfast.Protection.VolumeSnapshots;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Volumes;

/// <summary>Backs up a block device or an image file: holds its state, finds out what changed, and writes the image.</summary>
/// <param name="source">The vault, to read the parent.</param>
/// <param name="sink">The same vault, to write.</param>
/// <param name="time">The clock.</param>
public sealed class VolumeBackup(IBlobSource source, IBlobSink sink, TimeProvider time)
{
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2.1); // See VolumeSource.IdentityOf.

    /// <summary>Backs up a volume.</summary>
    /// <param name="path">A block device or an image file.</param>
    /// <param name="parent">The image of the same volume that the last snapshot of its chain has; null for a first, full one.</param>
    /// <param name="options">How.</param>
    /// <param name="cancellationToken">Gives up; what is held is let go at once.</param>
    /// <exception cref="HoldfastException"><c>volume.*</c>, <c>image.*</c>, <c>freeze.*</c>, <c>reflink.failed</c>, <c>snapshot.lost</c>, or what the vault answers.</exception>
    public async Task<VolumeBackupResult> RunAsync(string path, StoredImage? parent, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        path = Path.GetFullPath(path);
        using (VolumeSource.Open(path))
        {
            // It exists and can be read: better said before anything is taken.
        }

        return VolumeCalls.Stat(path).IsBlockDevice
            ? await BackUpDeviceAsync(path, parent, options, cancellationToken)
            : await BackUpFileAsync(path, parent, options, cancellationToken);
    }

    private async Task<VolumeBackupResult> BackUpFileAsync(string path, StoredImage? parent, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        // Before the state is taken: what is written in between is in the image, and makes the next backup look again.
        var identity = VolumeSource.IdentityOf(path, time.GetUtcNow());
        if (!options.Audit && identity is not null && identity == parent?.Info.Identity && options.Disk == parent.Info.Disk)
        {
            var problem = parent.Info.State is null ? new ImageWriters(path).FindProblem() : null;
            return new()
            {
                Tree = parent.Tree, Info = parent.Info, HeldBy = SnapshotKind.None, MapReason = "the file is unchanged",
                Problem = problem is null ? null : $"'{path}' {problem}",
            };
        }

        var before = parent?.Info.State;
        ReflinkSnapshots.Reap(path, options.Job, options.Run, before is null ? new HashSet<string>() : new HashSet<string> { before.Name });
        var (state, heldBy, isOfBefore) = Hold(path, options);
        if (isOfBefore) identity = null; // It is of the file as it is now: the next backup would take what was written since the run began for saved.
        if (state is null) return await BackUpUnheldFileAsync(path, parent, identity, options, cancellationToken);

        var folder = Path.GetDirectoryName(path)!;
        var copy = Path.Combine(folder, state.Name);
        try
        {
            var map = parent is null ? new(null, "there is no parent") : ChangeMap.Between(folder, before, state);
            var result = await RunAsync(copy, null, heldBy, parent, map, state, identity, options, cancellationToken);
            return result with { SupersededState = before is null ? null : Path.Combine(folder, before.Name) };
        }
        catch when (options.Image.OnCheckpoint is null)
        {
            Reflink.Remove(copy); // Nobody will take it up again. Otherwise it stays for whoever does, or is reaped by the next run.
            throw;
        }
    }

    /// <summary>Reads the file itself. That is one instant only if it is not written meanwhile, and a guest's disk is useless otherwise.</summary>
    private async Task<VolumeBackupResult> BackUpUnheldFileAsync(string path, StoredImage? parent, FileIdentity? identity, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        var hasGuest = QemuImageLock.IsHeld(path);
        if (hasGuest && identity is null)
        {
            await Task.Delay(SettleTime, time, cancellationToken);
            identity = VolumeSource.IdentityOf(path, time.GetUtcNow()) ?? throw GuestWrites(path);
        }

        var writers = new ImageWriters(path);
        var result = await RunAsync(path, null, SnapshotKind.None, parent, new(null, "the file system does not support reflinks"), null, identity, options, cancellationToken);
        if (writers.FindProblem() is { } problem) result = result with { Problem = $"'{path}' {problem}" };
        if (identity is not null && identity == VolumeSource.IdentityOf(path, time.GetUtcNow())) return result;
        return hasGuest || QemuImageLock.IsHeld(path) ? throw GuestWrites(path) : result with { Consistency = SnapshotConsistency.Live };
    }

    private static HoldfastException GuestWrites(string path) => new(
        ErrorKind.Conflict, "volume.in-use", $"A running virtual machine writes to '{path}', so its image would be inconsistent. No snapshot was saved.",
        "For a VM role, back up its volume with a policy or a backup job, which reads the disks through qemu. Otherwise stop the VM.");

    /// <summary>The state that is read, and whether an earlier attempt of the run took it.</summary>
    private static (KeptState? State, SnapshotKind Kind, bool IsOfBefore) Hold(string path, VolumeBackupOptions options)
    {
        var name = new SnapshotName(options.Job, options.Run, Path.GetFileName(path));
        var copy = Path.Combine(Path.GetDirectoryName(path)!, name.ToString());
        if (options.Resume is not null && File.Exists(copy))
        {
            var stat = VolumeCalls.Stat(copy);
            return (new(name.ToString(), stat.Inode, stat.Changed.TotalNanoseconds), SnapshotKind.Reflink, true);
        }

        try
        {
            Reflink.Remove(copy); // Of this same run, killed before its first checkpoint.
            return (ReflinkSnapshots.Take(path, name), SnapshotKind.Reflink, false);
        }
        catch (HoldfastException none) when (none.Code == "reflink.unavailable")
        {
            return (null, SnapshotKind.None, false);
        }
    }

    private async Task<VolumeBackupResult> BackUpDeviceAsync(string device, StoredImage? parent, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        var mount = DeviceMounts.WritableMountOf(device);
        var noMap = new ChangeMap(null, "devices have no changed block tracking");
        // What has a device open need not have mounted it here: a virtual machine has not.
        var isUsed = mount is not null || (!DeviceMounts.IsMounted(device) && await IsUsedAsync(device, cancellationToken));
        if (!isUsed) return await BackUpUnusedDeviceAsync(device, parent, noMap, options, cancellationToken);
        if (LvmSnapshots.IsLogicalVolume(device))
        {
            await LvmSnapshots.ReapAsync(options.Job, options.Run, cancellationToken);
            await using var snapshot = await LvmSnapshots.TakeAsync(device, new(options.Job, options.Run, Path.GetFileName(device)), Timeout.InfiniteTimeSpan, time, cancellationToken);
            return await ThinPool.WhileRoomAsync(
                snapshot.Pool is { } pool ? [pool] : [],
                stop => RunAsync(
                    snapshot.Path, snapshot.Path, SnapshotKind.Lvm, parent, noMap, null, null, options, stop),
                time, cancellationToken);
        }

        if (mount is null) throw new HoldfastException(ErrorKind.Conflict, "volume.in-use", $"'{device}' is in use: a partition is mounted, or it belongs to another device. Its image would be inconsistent.", "Back up its partitions, logical volumes or files instead.");
        if (options.FreezeNotes is null) throw new HoldfastException(ErrorKind.Conflict, "volume.in-use", $"'{device}' is mounted at '{mount}' and could change during the backup.", "Use --freeze, unmount it, or back up its files instead.");
        var began = time.GetTimestamp();
        var freeze = await Freeze.BeginAsync(mount, options.FreezeLimit, options.FreezeNotes, cancellationToken);
        await using var held = new VolumeSnapshot(SnapshotKind.Freeze, device, options.FreezeLimit, async () => await freeze.DisposeAsync(), time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, cancellationToken);
        try
        {
            var result = await RunAsync(device, null, SnapshotKind.Freeze, parent, noMap, null, null, options, linked.Token);
            if (time.GetElapsedTime(began) >= options.FreezeLimit) await held.DropAsync(); // The guard's deadline is earlier than that of held.
            held.Lost.ThrowIfCancellationRequested(); // Thawed while the last blob was read.
            return result;
        }
        catch (OperationCanceledException) when (held.Lost.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(ErrorKind.Conflict, "snapshot.lost", $"Reading '{device}' exceeded the {options.FreezeLimit.TotalSeconds:0} s freeze limit of '{mount}'.", "Unmount it, or move the data to LVM, btrfs or XFS, which need no freeze.");
        }
    }

    private async Task<VolumeBackupResult> BackUpUnusedDeviceAsync(string device, StoredImage? parent, ChangeMap map, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        if (QemuImageLock.IsHeld(device)) throw GuestWrites(device); // qemu does not claim a device as a mount does.
        var writers = new ImageWriters(device);
        var result = await RunAsync(device, device, SnapshotKind.None, parent, map, null, null, options, cancellationToken);
        if (writers.FindProblem() is { } problem) result = result with { Problem = $"'{device}' {problem}" };
        if (QemuImageLock.IsHeld(device)) throw GuestWrites(device);
        using var now = VolumeSource.Open(device);
        return DeviceMounts.WritableMountOf(device) is not null || SettledState.MayBeMounted(now) ? result with { Consistency = SnapshotConsistency.Live } : result;
    }

    private static async Task<bool> IsUsedAsync(string device, CancellationToken cancellationToken) =>
        LvmSnapshots.IsLogicalVolume(device) ? await LvmSnapshots.IsOpenAsync(device, cancellationToken) : VolumeSource.IsHeld(device);

    private async Task<VolumeBackupResult> RunAsync(
        string read, string? settled, SnapshotKind heldBy, StoredImage? parent, ChangeMap map, KeptState? state, FileIdentity? identity, VolumeBackupOptions options, CancellationToken cancellationToken)
    {
        var trust = parent?.Info.MapTrust ?? new();
        var audit = options.Audit || !trust.MayBelieve(options.AuditEvery);
        var reason = map.Reason ?? trust.Distrusted ?? (audit ? "this backup verifies changed block tracking" : null);
        // With a map little is read anyhow; asking for free blocks would cost more than it saves.
        var free = options.SkipFreeBlocks && settled is not null && state is null && (audit || map.Changed is null);
        using var volume = VolumeSource.Open(read, free ? await UsedBlocks.ReadAsync(read, cancellationToken) : null);
        var settledAs = settled is null ? null : SettledState.NameOf(volume);
        // What nobody holds still, and does not tell whether it was written to, cannot be gone on with; a checkpoint of another state, or on top of another parent, is as good as none.
        var sourceState = state is null ? settledAs ?? $"not held {Guid.NewGuid():N}" : $"{state.Name} {state.Inode} {state.ChangedNs}";
        var result = await new ImageBackup(source, sink, options.Image).RunAsync(new()
        {
            Source = volume, Parent = parent, Changed = map.Changed, Audit = audit && map.Changed is not null, Resume = options.Resume?.IsOf(sourceState, parent) == true ? options.Resume : null, State = state, Identity = identity,
            SourceState = sourceState, Disk = options.Disk,
        }, cancellationToken);
        if (settledAs is not null) RequireSettled(read, settledAs);
        return new() { Tree = result.Tree, Info = result.Info, Image = result, UsedBytes = volume.Data.TotalBytes, HeldBy = heldBy, MapReason = reason };
    }

    private static void RequireSettled(string device, string expected)
    {
        using var now = VolumeSource.Open(device); // Anew: what was read before may be cached.
        if (SettledState.NameOf(now) == expected) return;
        throw new HoldfastException(ErrorKind.Conflict, "snapshot.lost", $"'{device}' was mounted or written to while it was read.", "Retry while it is unused, or move the data to LVM, btrfs or XFS, which support online backups.");
    }
}
