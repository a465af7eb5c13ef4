using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.DisasterRecovery;

/// <summary>Writes a snapshot back to a disk, in phases between which the agent claims and mounts it.</summary>
internal sealed class VolumeWriter(
    VaultRepository vault,
    Snapshot snapshot,
    WriteBackRequest request,
    Action<HelperProgress> report,
    TimeProvider time
)
{
    // Each write waits for the disk, so more of them must be in flight.
    private const int ImageWorkers = 32;
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LockWait = TimeSpan.FromMinutes(40);

    private readonly WriteBackOrder _order = request.Order;

    public static HelperHandler[] Handlers() => [.. Enum.GetValues<WriteBackPhase>().Select(HandlerOf)];

    public static async Task<WriteBackResult> RunAsync(
        WriteBackPhase phase,
        WriteBackRequest request,
        Func<Task<OpenedVault>> open,
        Action<HelperProgress> report,
        TimeProvider time,
        CancellationToken stop
    )
    {
        var order = request.Order;
        if (phase == WriteBackPhase.Format)
        {
            if ((await RequireTargetAsync(order, 0, stop)).ReadError is not null)
                EraseEdges(order);
            await FileSystems.CreateAsync(order, request.FormatArguments ?? [], request.Features ?? new(), null, stop);
            DiskInspector.DropCache(order.Device);
            return new();
        }

        await using var opened = await open();
        if (phase == WriteBackPhase.Save)
        {
            var meter = new ImageMeter(order.Device, time);
            var saving = SafetyCopyWriter.SaveAsync(opened, request, meter, time, stop);
            await ReportAsync(saving, () => report(new(WriteBackHelpers.Saving, meter.Read().BytesDone)), time);
            return new(SafetyCopy: (await saving).Id);
        }

        var vault = await opened.LockedAsync(stop);
        var snapshot = (await opened.SnapshotsAsync(stop)).FirstOrDefault(one => one.LastingId == order.Snapshot)
            ?? throw Refused(
                $"The vault {order.Vault} has no snapshot {order.Snapshot[..8]}.",
                "vault.snapshot-missing"
            );
        // A rebuild names its manifest for a disk that only gets an empty file system (ADR 142).
        if (order.FileSystem is not null && ManifestStore.ClusterOf(snapshot) is not null)
            return new([])
            {
                Features = MountNeeds.Of(new(order.FileSystem, order.DeviceBytes, null, request.MountOptions)),
            };
        var writer = new VolumeWriter(vault, snapshot, request, report, time);
        if (phase == WriteBackPhase.Check)
            return await writer.CheckAsync(stop);
        await (phase == WriteBackPhase.Image ? writer.WriteImageAsync(stop) : writer.WriteFilesAsync(stop));
        return new();
    }

    /// <summary>Refuses a disk that is not the planned one, as when its name means another disk on this node.</summary>
    internal static async Task<DiskFacts> RequireTargetAsync(
        WriteBackOrder order,
        long requiredBytes,
        CancellationToken cancellationToken
    )
    {
        var check = new TargetDiskCheck(requiredBytes)
        {
            ReplaceableUuids = [.. new[] { order.Uuid, order.ReplacedUuid }.OfType<string>()],
            AllowUnrecognizedData = true,
            AllowUnreadable = true,
            // Without a known UUID, the file system of an earlier attempt cannot be recognized.
            Overwrite = order.Uuid is null || (order.Overwrite && order.ReplacedUuid is null),
        };
        var disk = await check.RequireAsync(order.Device, cancellationToken);
        if (disk.Bytes != order.DeviceBytes || disk.Wwid != order.Wwid)
            throw Refused(
                $"{order.Device} is not the planned disk: its size or WWID differs.",
                "recover.target-refused"
            );
        return disk;
    }

    // mkfs reads these sectors before it writes them, and a bad sector becomes readable only by a write.
    private static void EraseEdges(WriteBackOrder order)
    {
        using var target = VolumeTarget.Open(order.Device, order.DeviceBytes, writeThrough: true);
        var zeros = new byte[Math.Min(1 << 20, order.DeviceBytes)];
        target.Write(0, zeros);
        target.Write(order.DeviceBytes - zeros.Length, zeros);
    }

    private static HelperHandler HandlerOf(WriteBackPhase phase) =>
        WriteBackHelpers
            .For(phase)
            .HandledBy(
                async (request, context, stop) =>
                {
                    var vaults = new HelperVaults(context) { LockWait = LockWait };
                    var target = new VaultTarget(request.Order.Vault, request.Order.PasswordFile);
                    return await RunAsync(
                        phase,
                        request,
                        () => vaults.OpenAsync(target, stop),
                        context.Report,
                        context.Time,
                        stop
                    );
                }
            );

    private static HoldfastException Refused(string message, string code) => new(ErrorKind.Conflict, code, message);

    private static async Task ReportAsync(Task work, Action tell, TimeProvider time)
    {
        while (await Task.WhenAny(work, Task.Delay(ProgressInterval, time)) != work)
            tell();
        await work;
    }

    private async Task<WriteBackResult> CheckAsync(CancellationToken cancellationToken)
    {
        var blobs = await AvailableBlobs.ListAsync(vault, cancellationToken);
        var content = await SnapshotContent.ReadAsync(
            blobs,
            snapshot,
            _order.Path,
            request.RoleDisks,
            cancellationToken
        );
        if (content is not { MissingBlobs: 0 } || content.IsImage != _order.FileSystem is null)
            throw Refused(
                $"Snapshot {snapshot.ShortId} lacks data of {_order.Path} in {_order.Vault}.",
                SnapshotReader.DamagedCode
            );
        var disk = await RequireTargetAsync(_order, content.IsImage ? content.Bytes : 0, cancellationToken);
        var result = content.Files is { } files ? await RequireFitAsync(files, disk, cancellationToken) : new();
        if (!request.IsVerified)
        {
            var reader = new SnapshotReader(vault);
            var reading = reader.ReadAsync(snapshot, _order.Path, cancellationToken);
            await ReportAsync(reading, () => report(new(WriteBackHelpers.Reading, reader.BytesRead)), time);
        }

        return result;
    }

    private async Task<WriteBackResult> RequireFitAsync(
        FileDemand files,
        DiskFacts disk,
        CancellationToken cancellationToken
    )
    {
        var target = new FileSystemTarget(_order.FileSystem!, disk.Bytes, disk.SectorBytes, request.MountOptions)
        {
            Recorded = MountNeeds.RecordedIn(snapshot, $"{request.Role}/{_order.Disk}"),
        };
        var (fit, features) = (FileSystemFit.Of(files, target), MountNeeds.Of(target));
        if (fit.Problems.Count > 0)
            throw Refused(
                $"The files of {_order.Path} do not fit into {_order.FileSystem} on {_order.Device}: {string.Join("; ", fit.Problems)}.",
                "recover.target-refused"
            );
        await FileSystems.RehearseAsync(_order, fit.Arguments, features, cancellationToken);
        return new(fit.Arguments) { Features = features };
    }

    private async Task WriteImageAsync(CancellationToken cancellationToken)
    {
        var image = (await ImageSnapshot.FindAsync(vault, snapshot, cancellationToken))!;
        await RequireTargetAsync(_order, image.Layout.Length, cancellationToken);

        // Write-through, so that nothing is left in the page cache when the leash kills this process.
        var target = VolumeTarget.Open(_order.Device, _order.DeviceBytes, writeThrough: true);
        using var tolerant = new UnreadableAsDifferent(target);
        var (restore, meter) = (new ImageRestore(image, vault, ImageWorkers), new ImageMeter(_order.Device, time));
        await ReportAsync(restore.RunAsync(tolerant, meter, cancellationToken), () => TellWritten(meter.Read()), time);
        report(new(WriteBackHelpers.Verifying));
        DiskInspector.DropCache(_order.Device);
        await restore.VerifyAsync(target, cancellationToken);
    }

    private Task WriteFilesAsync(CancellationToken cancellationToken)
    {
        var files = new VolumeFiles(vault, snapshot, _order.Path, time)
        {
            RoleDisks = request.RoleDisks,
            OwnershipByName = _order.OwnershipByName,
        };
        return ReportAsync(
            files.RestoreAsync(request.Directory, cancellationToken),
            () => TellWritten(files.Progress),
            time
        );
    }

    private void TellWritten(BackupProgress progress) => report(new(WriteBackHelpers.Writing, progress.BytesDone));
}
