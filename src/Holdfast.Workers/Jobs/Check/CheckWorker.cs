using System.Text.Json;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Checks a vault, reads a share of its data, and heals what it can. An attempt that resumes on the same node does not
/// read again what the run has already verified.
/// </summary>
internal sealed class CheckWorker(TimeProvider time) : Worker<CheckJob>(CheckJob.Kind)
{
    protected override void Validate(CheckJob job, JobOptionsReader reader) => reader.Parse("read", ReadSubset.Parse);

    protected override async Task<WorkerMessage.Result> RunAsync(CheckJob job, WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var begun = assignment.Checkpoint is { ValueKind: JsonValueKind.String } told && told.TryGetDateTimeOffset(out var at) && at <= time.GetUtcNow() ? at : time.GetUtcNow();
        var part = SubsetOf(job, assignment, begun);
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
        var outcome = new CheckOutcome(talk.Log);
        var healer = new VaultHealer(opened.Repository, time) { Progress = new Stages(talk), Warn = outcome.Warn };
        HealSource[] sources = [.. job.HealFrom.Select(source => SourceOf(source, assignment, talk))];
        var done = await opened.WhileLockedAsync(() => healer.RunAsync(options, sources, opened.Lock, opened.Working));
        var result = outcome.Report(done, time.GetElapsedTime(started), job.ReadPeriod is null ? null : begun);
        foreach (var other in job.HealFrom.Where(other => VaultPlace.IsSecondName(job.Vault.Location, other.Location)))
        {
            if (await opened.IsAlsoAtAsync(other.Location, assignment, time))
                return result with
                {
                    Reason = $"{result.Reason}; it is another name of {other.Location}, and no second copy",
                    Figures = result.Figures!.Add(VaultJob.AliasFigure, 1),
                };
        }

        return result;
    }

    private static ReadSubset? SubsetOf(CheckJob job, WorkerAssignment assignment, DateTimeOffset now)
    {
        if (job.ReadPeriod is null || !Durations.TryParse(job.ReadPeriod, out var period))
            return job.Subset is { } read ? ReadSubset.Parse(read) : null;
        DateTimeOffset? since = assignment.ReadUntil is { } last ? DateTimeOffset.FromUnixTimeSeconds(last) : null;
        return new ReadSubset.Rotation(period, since, now);
    }

    private HealSource SourceOf(JobVault source, WorkerAssignment assignment, WorkerTalk talk) =>
        new(source.Location, async (work, stop) =>
        {
            await using var other = await WorkerVault.OpenAsync(source, assignment, VaultUse.Read, talk, time, stop);
            await work(other.Repository, stop); // Every blob is verified, so a lost lock does no harm.
        });

    // The history only orders the reads, so a directory that this account cannot write to must not stop the check.
    private static string? HistoryFileOf(CheckJob job, WorkerAssignment assignment, WorkerTalk talk)
    {
        if (job is { History: null, ReadPeriod: not null } && assignment.Cache is { } cache)
        {
            var own = Path.Join(cache, $"{assignment.Job}.read");
            return ReadHistory.CanSave(own) ? own : null;
        }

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
