using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;

namespace Holdfast.Workers.Jobs;

/// <summary>The job of a sync: a monitor until it is stopped, or one scheduled run.</summary>
internal sealed class SessionWorker(TimeProvider time) : Worker<SyncJob>(SyncJob.Kind)
{
    protected override bool ConflictsArePermanent => true;

    /// <summary>A run fails if it is held, or if any change that it found was not synced.</summary>
    internal static WorkerMessage.Result ResultOf(string sync, SessionReport report)
    {
        var counts = report.Counters;
        var figures = ImmutableSortedDictionary
            .Create<string, long>(StringComparer.Ordinal)
            .Add("changes", counts.Changes)
            .Add("conflicts", counts.Conflicts)
            .Add("bytesTransferred", counts.BytesTransferred)
            .Add("bytesSaved", counts.BytesSaved)
            .Add("failedPaths", report.FailedPaths);
        var applied = $"{Phrases.Count((int)counts.Changes, "change", "changes")} applied";
        if (report.Held is { } held)
        {
            var next = held.NextStep(sync);
            return new(false, $"{held.Message} {next} [sync.mass-change]", ErrorClass.Permanent, Figures: figures);
        }

        if (report.FailedPaths > 0)
        {
            var first = report.Failures.FirstOrDefault(failure => !failure.IsWarning);
            var example = first is null ? "" : $". {first.Endpoint}: {first.Path}: {first.Message.TrimEnd('.')}";
            var failed = $"{Phrases.Count((int)report.FailedPaths, "path", "paths")} not synced";
            return new(
                false,
                $"{applied}, {failed}{example} [sync.incomplete]",
                ErrorClass.Transient,
                Figures: figures
            );
        }

        var conflicts = counts.Conflicts == 0 ? "" : $", {counts.Conflicts} with a conflict copy";
        var warnings = report.Failures.Count == 0 ? "" : $"; 'holdfast sync show {sync}' lists warnings";
        return new(true, applied + conflicts + warnings, Figures: figures);
    }

    protected override void Validate(SyncJob job, JobOptionsReader reader) =>
        reader.Try("exclude", () => new PatternList(reader.List("exclude")));

    protected override async Task<WorkerMessage.Result> RunAsync(
        SyncJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var agent = new AgentConnection(talk.SyncSocket, time);
        var runner = new SessionRunner(agent, line => talk.Log(NameText.ForPeople(line)), time);
        await agent.RunAsync(runner.RunAsync, (request, _) => Task.FromResult(runner.Handle(request)), stop);
        return ResultOf(assignment.Job, runner.Outcome!);
    }
}
