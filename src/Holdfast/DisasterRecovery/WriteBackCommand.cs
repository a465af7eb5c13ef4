using System.CommandLine;
using System.Text.Json;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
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

namespace Holdfast.Cli.DisasterRecovery;

/// <summary><c>holdfast write-back PHASE</c>: the part of a write-back that touches data. Only the agent runs it.</summary>
internal sealed class WriteBackCommand(
    VaultRepository vault,
    Snapshot snapshot,
    WriteBackOrder order,
    string progressFile,
    TimeProvider time
)
{
    // Each write waits for the disk, so more of them must be in flight.
    private const int ImageWorkers = 32;
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    public static Verb Create()
    {
        var access = new VaultAccess();
        var phase = new Argument<string>("PHASE") { Description = "check, image, format or files." };
        var json = new Option<string>("--order")
        {
            Description = "The snapshot and the disk, as JSON.",
            HelpName = "JSON",
            Required = true,
        };
        var directory = new Option<string>("--directory")
        {
            Description = "The parent of the disk's mount point.",
            HelpName = "DIR",
            Required = true,
        };
        var progress = new Option<string>("--progress-file")
        {
            Description = "Receives the progress.",
            HelpName = "FILE",
            Required = true,
        };
        phase.AcceptOnlyFromAmong("check", "image", "format", "files");
        var verb = new Verb(
            "write-back",
            "Write a snapshot to a disk for the agent. Use 'recover volume' instead.",
            "holdfast write-back --help"
        )
        {
            phase,
            json,
            directory,
            progress,
        };
        verb.Hidden = true;
        return access
            .AddTo(verb)
            .Does(
                async (run, stop) =>
                {
                    var order = JsonSerializer.Deserialize(
                        run.Get(json),
                        Contracts.Nodes.ApiJson.Default.WriteBackOrder
                    )!;
                    if (run.Get(phase) == "format")
                    {
                        await RequireTargetAsync(order, 0, stop);
                        await FileSystems.CreateAsync(order, stop);
                        DiskInspector.DropCache(order.Device);
                        return;
                    }

                    await using var opened = await access.OpenAsync(run, stop);
                    var vault = await opened.LockedAsync(stop);
                    var snapshot = (await LockedVault.SnapshotsAsync(run, vault, stop)).FirstOrDefault(one =>
                        one.LastingId == order.Snapshot
                    )
                        ?? throw Refused(
                            $"The vault {order.Vault} has no snapshot {order.Snapshot[..8]}.",
                            "vault.snapshot-missing"
                        );
                    var command = new WriteBackCommand(
                        vault,
                        snapshot,
                        order,
                        run.Get(progress),
                        run.Surroundings.Time
                    );
                    await (
                        run.Get(phase) switch
                        {
                            "check" => command.CheckAsync(stop),
                            "image" => command.WriteImageAsync(stop),
                            _ => command.WriteFilesAsync(run.Get(directory), stop),
                        }
                    );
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
        await File.WriteAllTextAsync(progressFile, $"verifying {order.Device}", cancellationToken);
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
            await File.WriteAllTextAsync(
                progressFile,
                $"writing snapshot {snapshot.ShortId}: {SizeText.Format(progress().BytesDone)} done"
            );
        return await work;
    }
}
