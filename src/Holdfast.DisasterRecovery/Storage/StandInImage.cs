using System.ComponentModel;
using Holdfast.Cluster.Roles;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Linux.Files;
using Holdfast.Linux.Mounts;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Builds the disk that a stand-in's overlay is based on from a file snapshot (ADR 178).</summary>
internal sealed class StandInImage(DisasterRecoveryContext context, StandIn standIn)
{
    private const int LargestSector = 4096;

    private string Work => Path.Join(standIn.Directory, "work");

    private string Image => Path.Join(Work, "disk.img");

    private string MountPoint => Path.Join(Work, "mount", Path.GetFileName(standIn.Volume.Path));

    /// <summary>The file system to create. If the files allow, it fits a disk with any sector size.</summary>
    public static FileSystemTarget TargetOf(StandIn standIn, Snapshot snapshot, FileDemand? files)
    {
        var target = new FileSystemTarget(standIn.FileSystem, standIn.Bytes, LargestSector, standIn.Volume.MountOptions)
        {
            Recorded = MountNeeds.RecordedIn(snapshot, standIn.Volume.Id),
        };
        return files is null || FileSystemFit.Of(files, target).IsCertain
            ? target
            : target with
            {
                SectorBytes = standIn.SectorBytes,
            };
    }

    /// <summary>No two builds are equal, so a disk that has an overlay is never built again.</summary>
    public async Task EnsureAsync(Snapshot snapshot, CancellationToken cancellationToken)
    {
        try
        {
            Delete(Work);
            if (StandInFiles.HasRecovery(standIn.StateDirectory) || File.Exists(standIn.BuiltDisk))
                return;
            Delete(standIn.ImageVault);
            await BuildAsync(snapshot, cancellationToken);
            using (var image = File.OpenHandle(Image, access: FileAccess.Write))
                RandomAccess.FlushToDisk(image);
            File.Move(Image, standIn.BuiltDisk);
            DurableFolder.Sync(standIn.Directory);
            Delete(Work);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.appliance-file",
                $"The image of {standIn.Volume.Id} cannot be created in {Work}: {error.Message}",
                "It needs root, loop devices, free space and a file system with direct I/O.",
                error
            );
        }
    }

    private void Delete(string directory)
    {
        Unmount(); // After a kill.
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
    }

    private void Unmount()
    {
        if (MountTable.At(MountPoint) is { } mount)
            DetachedMount.TryDetach(mount);
    }

    private async Task BuildAsync(Snapshot snapshot, CancellationToken stop)
    {
        var volume = standIn.Volume;
        var content = await SnapshotContent.ReadAsync(
            await context.BlobsAsync(stop),
            snapshot,
            volume.Path,
            standIn.RoleDisks,
            stop
        );
        var target = TargetOf(standIn, snapshot, content?.Files);
        Directory.CreateDirectory(MountPoint);
        using (var image = File.Create(Image))
            image.SetLength(standIn.Bytes);
        var order = new WriteBackOrder(volume.Resource, "", "", snapshot.LastingId, volume.Path, Image, standIn.Bytes)
        {
            FileSystem = target.Type,
            Uuid = standIn.Uuid,
            Label = volume.Disk?.Label,
        };
        var tuning = content?.Files is { } files ? FileSystemFit.Of(files, target).Arguments : [];
        await FileSystems.CreateAsync(
            order,
            tuning,
            MountNeeds.Of(target),
            () => FillAsync(snapshot, target, stop),
            stop
        );
    }

    private async Task FillAsync(Snapshot snapshot, FileSystemTarget target, CancellationToken cancellationToken)
    {
        using var loop = LoopDevice.Attach(Image, 0, standIn.Bytes);
        var compression = target.Options.Where(option => option.StartsWith("compress", StringComparison.Ordinal));
        using var mount = DetachedMount.Create(target.Type, [$"source={loop.Path}", .. compression], readOnly: false);
        mount.Attach(MountPoint);
        try
        {
            var files = new VolumeFiles(context.Vault, snapshot, standIn.Volume.Path, context.Time)
            {
                RoleDisks = standIn.RoleDisks,
            };
            await files.RestoreAsync(Path.GetDirectoryName(MountPoint)!, cancellationToken);

            // Unlike an unmount, this writes everything even if a new namespace has copied the mount.
            DetachedMount.MakeReadOnly(MountPoint);
        }
        finally
        {
            Unmount();
        }
    }
}
