using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Checking;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Checks a vault, and reads a part of its data: what was not read for longest comes first, so that runs get round to all of it. What was read when is in a file of the node; an attempt
/// that goes on there does not read again what the run read before it. On another node it reads a part of its own.
/// </summary>
internal sealed class CheckWorker(TimeProvider time) : Worker<CheckJob>(CheckJob.Kind)
{
    private const int ProblemsTold = 3;

    protected override void Validate(CheckJob job, JobOptionsReader reader) => reader.Parse("read", ReadSubset.Parse);

    protected override async Task<WorkerMessage.Result> RunAsync(CheckJob job, WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var part = job.Subset is { } read ? ReadSubset.Parse(read) : null;
        var begun = assignment.Checkpoint is { ValueKind: JsonValueKind.String } told && told.TryGetDateTimeOffset(out var at) && at <= time.GetUtcNow() ? at : time.GetUtcNow();
        var started = time.GetTimestamp();
        await talk.CheckpointAsync(JsonSerializer.SerializeToElement(begun, CheckpointJson.Default.DateTimeOffset), stop);
        await using var opened = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Shared, talk, time, stop, asItIs: true);
        var options = new CheckOptions
        {
            Read = part,
            History = part is not null && HistoryFileOf(job, assignment, talk) is { } file
                ? ReadHistory.Open(file, opened.Repository.Config.Id)
                : null,
            Trust = time.GetUtcNow() - begun, // What this run found whole before it was interrupted, and nothing older.
        };
        return await opened.WhileLockedAsync(async () =>
        {
            var report = await new Checker(opened.Repository, time, new Stages(talk)).CheckAsync(options, opened.Working);
            foreach (var problem in report.Problems) talk.Log(problem.ToString());
            var errors = report.Problems.Where(problem => problem.Kind == ProblemKind.Error).ToList();
            var figures = ImmutableSortedDictionary<string, long>.Empty.Add("snapshots", report.Snapshots).Add("packs", report.Packs).Add("packsRead", report.PacksRead).Add("packsTrusted", report.PacksTrusted)
                .Add("bytesRead", report.BytesRead).Add(CheckJob.ErrorsFigure, errors.Count).Add("bytesUnused", report.UnusedBytes ?? 0).Add("milliseconds", (long)time.GetElapsedTime(started).TotalMilliseconds);
            return report.IsSound
                ? new WorkerMessage.Result(Completed: true, string.Create(CultureInfo.InvariantCulture, $"no errors in {Plural.Of(report.Snapshots, "snapshot")} and {Plural.Of(report.Packs, "pack")}, of which {Plural.Of(report.PacksRead, "was", "were")} read"), Figures: figures)
                : new WorkerMessage.Result(Completed: false, $"the vault is damaged: {string.Join("; ", errors.Take(ProblemsTold).Select(error => error.ToString().TrimEnd('.')))}{(errors.Count > ProblemsTold ? $"; and {errors.Count - ProblemsTold} more" : "")}", ErrorClass.Permanent, Figures: figures);
        });
    }

    // The history only orders the reads, so a directory that this account cannot write to must not stop the check.
    private static string? HistoryFileOf(CheckJob job, WorkerAssignment assignment, WorkerTalk talk)
    {
        if (job.History is not { } file || assignment.Cache is null || ReadHistory.CanSave(file)) return job.History;
        talk.Log($"The check history is kept in {assignment.Cache}, because this account cannot create {file}.");
        return Path.Join(assignment.Cache, $"{assignment.Job}.read");
    }

    private sealed class Stages(WorkerTalk talk) : IProgress<CheckProgress>
    {
        public void Report(CheckProgress value) => talk.Progress(new WorkerMessage.Progress(value.Done, value.Total == 0 ? null : value.Total, Path: value.Stage));
    }
}

/// <summary>When the run began: the whole of a check's checkpoint.</summary>
[System.Text.Json.Serialization.JsonSerializable(typeof(DateTimeOffset))]
internal sealed partial class CheckpointJson : System.Text.Json.Serialization.JsonSerializerContext;
