using System.ComponentModel;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.VolumeSnapshots;

/// <summary>A path on a logical volume, which can be read from a mounted LVM snapshot.</summary>
/// <param name="Within">The path, relative to the root of the file system.</param>
internal sealed record LvmTree(string Device, string FileSystem, string Within)
{
    private const int CloseChecks = 40;
    private static readonly TimeSpan CloseInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Gets the replicated disk between the file system and the logical volume, if there is one.</summary>
    public string? Replicated { get; private init; }

    /// <summary>Returns null unless the path is on ext2, ext3, ext4 or XFS on a logical volume.</summary>
    public static async Task<LvmTree?> FindAsync(string path, CancellationToken cancellationToken)
    {
        if (new FileInfo(path).LinkTarget is not null || BytePaths.Resolve(path) is not { } real)
            return null;
        string[] query = ["--json", "--list", "--output", "TARGET,SOURCE,FSTYPE,FSROOT", "--target", real];
        var mounts = Inventory.MountedFileSystem.Parse(await Tool.RunAsync("findmnt", query, cancellationToken));
        if (mounts is not [.., { FileSystem: "ext2" or "ext3" or "ext4" or "xfs" } mount] || !Path.Exists(mount.Source))
            return null;
        var device = DrbdBacking.Find(mount.Source) ?? mount.Source;
        return Path.Exists(device) && LvmSnapshots.IsLogicalVolume(device)
            ? new(device, mount.FileSystem, Path.Join(mount.Root, Path.GetRelativePath(mount.Target, real)))
            {
                Replicated = device == mount.Source ? null : mount.Source,
            }
            : null;
    }

    public string PathIn(VolumeSnapshot snapshot) => Path.Join(snapshot.Path, Within);

    /// <summary>Takes a snapshot and mounts it.</summary>
    /// <exception cref="HoldfastException"><c>tool.missing</c> or <c>tool.failed</c>.</exception>
    public async Task<VolumeSnapshot> TakeAsync(
        LvmSnapshots.LogicalVolume volume,
        SnapshotName name,
        TimeProvider time,
        CancellationToken token
    )
    {
        // The device number keeps the name short: device-mapper allows 127 characters, with the volume group's.
        var own = name with { Of = $"{name.Of}{VolumeCalls.Stat(Device).DeviceNumberMinor}" };

        // A killed lvcreate can leave the volume suspended, or a snapshot that nothing removes.
        token.ThrowIfCancellationRequested();
        var replaysLog = Replicated is not null; // LVM freezes only a file system that is directly on the volume.
        var device = await LvmSnapshots.TakeAsync(
            volume,
            own,
            Timeout.InfiniteTimeSpan,
            time,
            CancellationToken.None,
            isWritable: replaysLog
        );
        try
        {
            if (Replicated is not null && DrbdBacking.Find(Replicated) != Device)
                throw new Win32Exception($"{Replicated} no longer writes to that volume");

            // XFS refuses the origin's UUID.
            string[] options =
                FileSystem != "xfs" ? []
                : replaysLog ? ["nouuid"]
                : ["nouuid", "norecovery"];
            var mount = DetachedMount.Create(FileSystem, [$"source={device.Path}", .. options], readOnly: true);
            return new(
                SnapshotKind.Lvm,
                mount.Path,
                Timeout.InfiniteTimeSpan,
                () => ReleaseAsync(mount, device, time),
                time
            )
            {
                Pool = device.Pool,
            };
        }
        catch (Win32Exception refused)
        {
            await device.DisposeAsync();
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "tool.failed",
                $"The LVM snapshot of {Device} cannot be mounted: {refused.Message.TrimEnd('.')}.",
                "See the kernel's log."
            );
        }
    }

    private static async Task ReleaseAsync(DetachedMount mount, VolumeSnapshot device, TimeProvider time)
    {
        mount.Dispose();

        // A cancelled reader may still have a file open.
        for (var check = 0; check < CloseChecks && Images.VolumeSource.IsHeld(device.Path); check++)
            await Task.Delay(CloseInterval, time, CancellationToken.None);
        await device.DisposeAsync();
    }
}
