using Holdfast.Linux.Native;
using Holdfast.Protection.Native;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>A btrfs subvolume or a logical volume that a file backup takes a snapshot of.</summary>
/// <param name="path">The subvolume, or any path on the logical volume.</param>
internal sealed class SnapshotOrigin(string path, LvmTree? logical, SnapshotName name, TimeProvider time)
{
    private LvmSnapshots.LogicalVolume? _volume;
    private int _taken;

    public string Path => path;

    public bool IsBtrfs => logical is null;

    /// <summary>Gets whether <c>lvcreate</c> freezes its file system.</summary>
    public bool IsFrozenByLvm => logical is { Replicated: null };

    /// <summary>Removes the snapshots of the job's earlier runs, and does the lookups that must not delay a thaw.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (logical is null)
        {
            await BtrfsSnapshots.ReapAsync(path, name.Job, name.Run, cancellationToken);
            return;
        }

        await LvmSnapshots.ReapAsync(name.Job, name.Run, cancellationToken);
        _volume = await LvmSnapshots.FindWithRoomAsync(logical.Device, cancellationToken);
    }

    /// <exception cref="HoldfastException"><c>tool.missing</c> or <c>tool.failed</c>.</exception>
    public Task<VolumeSnapshot> TakeAsync(CancellationToken cancellationToken)
    {
        // Without a freeze, the snapshot would lack what is only in the page cache.
        if (logical is { Replicated: not null })
            Flush();
        if (logical is not null)
            return logical.TakeAsync(_volume!, name, time, cancellationToken);

        // An outdated snapshot cannot be deleted during a freeze, so the next needs another name.
        var own = ++_taken == 1 ? name : name with { Of = $"{name.Of}{_taken}" };
        return BtrfsSnapshots.TakeAsync(path, own, Timeout.InfiniteTimeSpan, time, cancellationToken);
    }

    /// <summary>Returns the one of these mount points whose file system or subvolume it is.</summary>
    public string? FindIn(IEnumerable<string> mountPoints) =>
        mountPoints.FirstOrDefault(mountPoint => HeldTrees.IsSameDevice(mountPoint, path));

    /// <summary>Writes dirty pages now, so that a freeze has little to wait for. A failure shows in the freeze.</summary>
    public void Flush()
    {
        var descriptor = LibC.open(path, LibC.ReadOnly | LibC.Directory | LibC.CloseOnExec, 0);
        if (descriptor < 0)
            return;
        _ = LibC.syncfs(descriptor);
        _ = LibC.close(descriptor);
    }
}
