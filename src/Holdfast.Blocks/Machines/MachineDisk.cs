using System.ComponentModel;
using Holdfast.Blocks.Devices;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Machines;

/// <param name="Files">How many files were restored or compared.</param>
public sealed record MachineDiskResult(long Length, long Files, long WrittenBytes);

/// <summary>
/// Writes a machine backup as a sparse raw disk that boots with BIOS: all volumes in one ext4 file system, and GRUB.
/// A disk that it wrote before is refreshed with the differences between the two snapshots (ADR 88).
/// </summary>
public sealed class MachineDisk(MachineSnapshot machine, TimeProvider time)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TreeRestore _restore = new(machine.Vault, time);

    public BackupProgress Progress => _restore.Meter.Read();

    public Action<FileIssue>? OnIssue { get; init; }

    /// <summary>Gets whether the disk is to replace the node; see <see cref="StaleState"/>.</summary>
    public bool RetiresStaleState { get; init; }

    /// <summary>Gets what the node does when it first boots. It needs <see cref="RetiresStaleState"/>.</summary>
    public FirstBoot? FirstBoot { get; init; }

    /// <summary>Gets the size of a new disk: that of the machine's volumes together, if the files fit.</summary>
    public long Length
    {
        get
        {
            var volumes = machine.Description.Volumes.DistinctBy(volume => volume.Device).Sum(one => one.TotalBytes);
            return (Math.Max(volumes, NeededBytes) / DiskFormat.MiB + 1) * DiskFormat.MiB;
        }
    }

    private long Files =>
        machine.Snapshot.Summary is { } summary
            ? summary.TotalFilesProcessed + summary.DirsNew + summary.DirsChanged + summary.DirsUnmodified
            : 0;

    private long NeededBytes => (machine.Snapshot.Facts.UsedBytes ?? 0) / 10 * 11 + Files * 4096 + 128 * DiskFormat.MiB;

    /// <summary>Checks what can be checked without writing.</summary>
    /// <exception cref="HoldfastException"><c>machine.*</c> or <c>tool.missing</c>.</exception>
    public Task ValidateAsync(CancellationToken cancellationToken) => ChooseKernelAsync(cancellationToken);

    /// <summary>Validates, and warns of what depends on the original's devices and is not adapted.</summary>
    public async Task<string[]> InspectAsync(CancellationToken token)
    {
        var boot = await ChooseKernelAsync(token);
        var warnings = await DeviceReferences.OnSingleDisk(machine.Description).FindWarningsAsync(machine, token);
        if (boot.Initrd is null)
            return warnings;
        if (await DriverInitrd.FindAsync(machine, boot, token) is null)
            return [DriverInitrd.UnavailableWarning, .. warnings];
        return await DriverInitrd.HasDracutAsync(machine, token) ? [DriverInitrd.DracutWarning, .. warnings] : warnings;
    }

    /// <summary>Creates, completes or refreshes the disk. No overlay may be based on it.</summary>
    /// <exception cref="HoldfastException"><c>machine.*</c>, <c>image.in-use</c>, <c>tool.*</c> or <c>restore.*</c>.</exception>
    public async Task<MachineDiskResult> WriteAsync(string path, CancellationToken cancellationToken)
    {
        var boot = await ChooseKernelAsync(cancellationToken);
        try
        {
            using var file = Open(path, out var earlier);
            var isReused = earlier.IsFormatted && RandomAccess.GetLength(file) >= NeededBytes;
            var record = earlier with { IsFormatted = isReused, Tree = null };
            record.Write(path);
            if (!isReused)
            {
                RandomAccess.SetLength(file, 0);
                RandomAccess.SetLength(file, Length);
                await DiskFormat.CreateAsync(path, file, record.Root, Files, cancellationToken);
                RandomAccess.FlushToDisk(file);
                (record = record with { IsFormatted = true }).Write(path);
            }

            var length = RandomAccess.GetLength(file);
            var restored = await FillAsync(
                path,
                length,
                record.Root,
                boot,
                isReused ? earlier.Tree : null,
                cancellationToken
            );
            RandomAccess.FlushToDisk(file);

            // Without its store, the disk is no longer the snapshot's tree, so a refresh must compare everything.
            var tree = RetiresStaleState ? "" : machine.Snapshot.Tree.ToString();
            (record with { Tree = tree, ModifiedTicks = File.GetLastWriteTimeUtc(file).Ticks }).Write(path);
            return new(length, restored.Files, restored.WrittenBytes);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or Win32Exception or LinuxError)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "machine.disk-failed",
                $"The disk {path} cannot be written: {error.Message.TrimEnd('.')}.",
                "Check the directory and its free space. Loop devices must be available.",
                error
            );
        }
    }

    private static HoldfastException Refused(string path, string cause) =>
        new(
            ErrorKind.Conflict,
            "machine.disk-exists",
            $"{path} {cause}, so it is not overwritten.",
            "Choose another file, or delete this one."
        );

    private static void Remove(string root, TreeChanges changes)
    {
        using var target = TargetRoot.Open(root);
        foreach (var (directory, name) in changes.Removed)
        {
            var parent = LinuxPath.Of(directory[1..]);
            if (NodeNames.IsSafe(name) && target.TryStat(parent.Child(name)) is not null)
                target.RemoveAll(parent, name);
        }
    }

    private async Task<BootConfiguration> ChooseKernelAsync(CancellationToken cancellationToken)
    {
        var boot = BootConfiguration.Choose(
            machine.Description,
            await machine.ListFilesAsync("/boot", cancellationToken)
        );
        MachineProbe.RequireRoot("Building a disk from a machine backup");
        DiskFormat.RequireGrub();
        return boot;
    }

    private SafeFileHandle Open(string path, out MachineDiskRecord record)
    {
        if (!Path.Exists(path))
        {
            new MachineDiskRecord(MachineDiskRecord.NewestVersion, Guid.NewGuid()).Write(path);
            new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = OwnerOnly,
                }
            ).Dispose();
        }

        // An empty file cannot be locked as an image.
        if (MachineDiskRecord.Read(path) is { IsFormatted: false } && new FileInfo(path).Length == 0)
        {
            using var empty = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            RandomAccess.SetLength(empty, Length);
        }

        if (MachineDiskRecord.Read(path) is null)
            throw Refused(path, "exists and is no disk that Holdfast can refresh");
        var file = ImageFileLock.Open(path).File;
        record = MachineDiskRecord.Read(path)!;
        if (record.Tree is null || record.ModifiedTicks == File.GetLastWriteTimeUtc(file).Ticks)
            return file;
        file.Dispose();
        throw Refused(path, "has been written to since Holdfast built it");
    }

    /// <param name="oldTree">What the disk holds; null or malformed if that is unknown.</param>
    private async Task<RestoreResult> FillAsync(
        string path,
        long length,
        Guid uuid,
        BootConfiguration boot,
        string? oldTree,
        CancellationToken cancellationToken
    )
    {
        var changes = BlobId.TryParse(oldTree ?? "", out var old)
            ? await TreeChanges.FindAsync(machine.Vault, old, machine.Snapshot.Tree, cancellationToken)
            : null;
        using var loop = DiskFormat.AttachRoot(path, length);
        RestoreResult result;
        using (var mount = DetachedMount.Create("ext4", [$"source={loop.Path}"], readOnly: false))
        {
            if (changes is not null)
                Remove(mount.Path, changes);
            var request = new RestoreRequest
            {
                Tree = machine.Snapshot.Tree,
                Target = mount.Path,
                Selection = changes is null ? MachineSnapshot.Files : new() { Only = new(changes.Changed) },
                DeleteIn = changes is null ? new(["/"]) : null,
                OnIssue = OnIssue,
            };
            result = await MachineSnapshot.RestoreAsync(_restore, request, cancellationToken);
            await GuestFiles.WriteAsync(mount.Path, machine, boot, uuid, cancellationToken);
            machine.RestoreNodeState(mount.Path);
            if (RetiresStaleState)
                await StaleState.RetireAsync(machine, mount.Path, cancellationToken);
            FirstBoot?.Install(mount.Path, machine.Description.Node!);

            // An unmount reports no errors.
            using var target = TargetRoot.Open(mount.Path);
            if (target.Sync() is { } problem)
                throw new IOException(problem);
        }

        // A child process that is just starting may hold the mount a moment longer.
        while (VolumeSource.IsHeld(loop.Path))
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, cancellationToken);
        return result;
    }
}
