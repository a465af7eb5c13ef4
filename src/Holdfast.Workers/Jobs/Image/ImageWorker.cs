using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.Protection.Images;
using Holdfast.Protection.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Backs up a block device or an image file as an image. The state that is read stays beside an image file for as long as the run lasts, on the same disk: who goes on, on whatever node that
/// disk is then, goes on in the same state from the last checkpoint.
/// </summary>
internal sealed class ImageWorker(TimeProvider time) : SnapshotWorker<ImageJob>(ImageJob.Kind)
{
    protected override TimeProvider Time => time;

    protected override Task<WorkerMessage.Result> RunAsync(
        ImageJob job, WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop) =>
        RunAttemptAsync(job.Vault, job.Settings, assignment, talk, (opened, all, hooks) =>
            hooks.RunAsync(() => BackUpAsync(job, assignment, opened, all, talk), IsSuccess, opened.Working), stop);

    private async Task<WorkerMessage.Result> BackUpAsync(ImageJob job, WorkerAssignment assignment, WorkerVault opened, IReadOnlyList<Snapshot> snapshots, WorkerTalk talk)
    {
        var (path, begun, meter) = (job.Path, time.GetTimestamp(), new ImageMeter(job.Path, time));
        if (assignment.StateDirectory is { } state) SealedNodeState.WarnOfImage(state, path, talk.Log);
        var request = new VolumeSnapshotRequest
        {
            Path = path, Host = job.Host, Job = assignment.Job, Run = assignment.Run, Recorder = assignment.RecorderTo(talk, job.Settings.Tags, HeldVolumes.OfImage(assignment.Attached, path)), ReadAll = FullBackups.IsDue(job.Settings, assignment.Due, LastFull(snapshots, job), talk.Log), Progress = meter, OnWarning = talk.Log,
            Format = job.ImageFormat, SectorSize = job.SectorSize, BackingFiles = job.BackingFiles,
            Resume = ReadCheckpoint(assignment.Checkpoint),
            OnCheckpoint = (checkpoint, cancellationToken) => talk.CheckpointAsync(JsonSerializer.SerializeToElement(checkpoint, ImageCheckpointJson.Default.ImageCheckpoint), cancellationToken),
        };
        var (snapshot, result) = await talk.WhileTellingAsync(meter.Read, time, () => new VolumeSnapshotBackup(opened.Repository, time).RunAsync(request, opened.Working));
        if (result is { MapReason: { } reason, Image: not null } && snapshot.Parent is not null) talk.Log($"everything was read: {reason}");
        if (result.FindError() is { } error)
            return new WorkerMessage.Result(
                Completed: false, $"{error.Message} {error.Hint} [{error.Code}]", ErrorClass.Permanent,
                Snapshot: snapshot.Id,
                Figures: ImmutableSortedDictionary<string, long>.Empty.Add(RunFigures.Incomplete, 1));
        return new WorkerMessage.Result(
            Completed: true, $"image of {path}, {SizeText.Format(result.Info.Length)}, snapshot {snapshot.ShortId}{(result.Mismatches.IsEmpty ? "" : ", but changed block tracking was wrong: see the job's log")}",
            Snapshot: snapshot.Id,
            Figures: ImmutableSortedDictionary<string, long>.Empty.Add("bytes", result.Info.Length).Add("bytesRead", result.ReadBytes).Add("bytesAdded", result.AddedBytes)
                .Add("incremental", snapshot.Facts.Type == SnapshotType.Full ? 0 : 1)
                .Add("mismatched", result.Mismatches.TotalBytes).Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds));
    }

    private static Snapshot? LastFull(IReadOnlyList<Snapshot> snapshots, ImageJob job) =>
        snapshots.OfHost(job.Host).NewestFirst().FirstOrDefault(snapshot =>
            snapshot.Facts.Type == SnapshotType.Full && snapshot.Paths.Contains(job.Path, StringComparer.Ordinal));

    private static ImageCheckpoint? ReadCheckpoint(JsonElement? told)
    {
        try
        {
            return told is { ValueKind: JsonValueKind.Object } element ? element.Deserialize(ImageCheckpointJson.Default.ImageCheckpoint) : null;
        }
        catch (JsonException)
        {
            return null; // Of another build: the run begins anew, and what it stored is found in the vault.
        }
    }
}

/// <summary>An image's checkpoint as JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ImageCheckpoint))]
internal sealed partial class ImageCheckpointJson : JsonSerializerContext;
