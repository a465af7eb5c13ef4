using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Images;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.DisasterRecovery;

/// <summary>Writes a snapshot back to a disk, in phases between which the agent claims and mounts it.</summary>
internal sealed class VolumeWriter(
    VaultRepository vault,
    Snapshot snapshot,
    WriteBackOrder order,
    Action<HelperProgress> report,
    TimeProvider time
)
{
    // Each write waits for the disk, so more of them must be in flight.
    private const int ImageWorkers = 32;
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LockWait = TimeSpan.FromMinutes(40);

    public static HelperHandler[] Handlers() => [.. Enum.GetValues<WriteBackPhase>().Select(HandlerOf)];

    public static async Task RunAsync(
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
            await RequireTargetAsync(order, 0, stop);
            await FileSystems.CreateAsync(order, stop);
            DiskInspector.DropCache(order.Device);
            return;
        }

        await using var opened = await open();
        var vault = await opened.LockedAsync(stop);
        var snapshot = (await opened.SnapshotsAsync(stop)).FirstOrDefault(one => one.LastingId == order.Snapshot)
            ?? throw Refused(
                $"The vault {order.Vault} has no snapshot {order.Snapshot[..8]}.",
                "vault.snapshot-missing"
            );
        var writer = new VolumeWriter(vault, snapshot, order, report, time);
        await (
            phase switch
            {
                WriteBackPhase.Check => writer.CheckAsync(stop),
                WriteBackPhase.Image => writer.WriteImageAsync(stop),
                _ => writer.WriteFilesAsync(request.Directory, stop),
            }
        );
    }

    /// <summary>Refuses a disk that is not the planned one, as when its name means another disk on this node.</summary>
    internal static async Task RequireTargetAsync(
        WriteBackOrder order,
        long requiredBytes,
        CancellationToken cancellationToken
    )
    {
        var check = new TargetDiskCheck(requiredBytes)
        {
            ReplaceableUuids = [.. new[] { order.Uuid, order.ReplacedUuid }.OfType<string>()],
            AllowUnrecognizedData = true,
            // Without a known UUID, the file system of an earlier attempt cannot be recognized.
            Overwrite = order.Uuid is null || (order.Overwrite && order.ReplacedUuid is null),
        };
        var disk = await check.RequireAsync(order.Device, cancellationToken);
        if (disk.Bytes != order.DeviceBytes || disk.Wwid != order.Wwid)
            throw Refused(
                $"{order.Device} is not the planned disk: its size or WWID differs.",
                "recover.target-refused"
            );
    }

    private static HelperHandler HandlerOf(WriteBackPhase phase) =>
        WriteBackHelpers
            .For(phase)
            .HandledBy(
                async (request, context, stop) =>
                {
                    var vaults = new HelperVaults(context) { LockWait = LockWait };
                    var target = new VaultTarget(request.Order.Vault, request.Order.PasswordFile);
                    await RunAsync(
                        phase,
                        request,
                        () => vaults.OpenAsync(target, stop),
                        context.Report,
                        context.Time,
                        stop
                    );
                    return new();
                }
            );

    private static HoldfastException Refused(string message, string code) => new(ErrorKind.Conflict, code, message);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var blobs = await AvailableBlobs.ListAsync(vault, cancellationToken);
        var content = await SnapshotContent.ReadAsync(blobs, snapshot, order.Path, cancellationToken);
        if (content is not { MissingBlobs: 0 } || content.IsImage != order.FileSystem is null)
            throw Refused(
                $"Snapshot {snapshot.ShortId} lacks data of {order.Path} in {order.Vault}.",
                "recover.snapshot-damaged"
            );
        if (order.FileSystem is { } type)
            FileSystems.RequireProgram(type);
        await RequireTargetAsync(order, content.IsImage ? content.Bytes : 0, cancellationToken);
    }

    private async Task WriteImageAsync(CancellationToken cancellationToken)
    {
        var image = (await ImageSnapshot.FindAsync(vault, snapshot, cancellationToken))!;
        await RequireTargetAsync(order, image.Layout.Length, cancellationToken);

        // Write-through, so that nothing is left in the page cache when the leash kills this process.
        using var target = VolumeTarget.Open(order.Device, order.DeviceBytes, writeThrough: true);
        var (restore, meter) = (new ImageRestore(image, vault, ImageWorkers), new ImageMeter(order.Device, time));
        await ReportAsync(restore.RunAsync(target, meter, cancellationToken), meter.Read);
        report(new(WriteBackHelpers.Verifying));
        DiskInspector.DropCache(order.Device);
        await restore.VerifyAsync(target, cancellationToken);
    }

    // Restores the directory as an entry of its parent, so that the volume's root gets its owner and mode too.
    private async Task WriteFilesAsync(string parent, CancellationToken cancellationToken)
    {
        FileIssue? first = null;
        var restore = new TreeRestore(vault, time);
        var request = new RestoreRequest
        {
            Tree = await TreeRestore.FindAsync(vault, snapshot.Tree, PathParts.Parent(order.Path), cancellationToken),
            Target = parent,
            Selection = new() { Includes = new([OtherVolumes.PatternOf($"/{Path.GetFileName(order.Path)}")]) },
            Verify = true,
            OnIssue = issue => first ??= issue,
        };
        var result = await ReportAsync(restore.RunAsync(request, cancellationToken), restore.Meter.Read);
        if (result.Failures > 0 || !result.MatchedAny)
            throw Refused(
                NameText.ForPeople(
                    $"The restore had {Plural.Of(result.Failures, "error")}. First: {first?.Path ?? order.Path}: {first?.Message ?? "not found"}"
                ),
                "restore.incomplete"
            );
    }

    private async Task<T> ReportAsync<T>(Task<T> work, Func<BackupProgress> progress)
    {
        while (await Task.WhenAny(work, Task.Delay(ProgressInterval, time)) != work)
            report(new(WriteBackHelpers.Writing, progress().BytesDone));
        return await work;
    }
}
