using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Reporting;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>Sends the warnings and progress of an operation to the job's log and status.</summary>
internal sealed class WorkerReport(WorkerTalk talk, TimeProvider time) : IOperationReport
{
    private readonly long _started = time.GetTimestamp();
    private int _warnings;
    private string? _firstWarning;

    public void Warn(string message)
    {
        message = NameText.ForPeople(message);
        if (Interlocked.Increment(ref _warnings) == 1)
            _firstWarning = message;
        talk.Log($"warning: {message}");
    }

    public void Issue(FileIssue issue) => talk.Log(NameText.ForPeople($"{issue.Path}: {issue.Message}"));

    public Task<T> WhileAsync<T>(Func<Task<T>> work, Func<BackupProgress> progress) =>
        talk.WhileTellingAsync(progress, time, work);

    /// <summary>Marks the result of an operation that ran to its end without some of its data.</summary>
    public static WorkerMessage.Result Partial(WorkerMessage.Result result) =>
        result with
        {
            Figures = (result.Figures ?? ImmutableSortedDictionary<string, long>.Empty).Add(RunFigures.Partial, 1),
        };

    /// <summary>A successful result. Its reason quotes the first warning, because few people open the log.</summary>
    public WorkerMessage.Result Completed(string reason, params IEnumerable<(string Name, long Value)> figures)
    {
        var warnings =
            _warnings == 0
                ? ""
                : $" The job's log has {Phrases.Count(_warnings, "warning", "warnings")}: {_firstWarning}";
        return new(
            Completed: true,
            (reason + warnings).TrimEnd('.'),
            Figures: figures
                .ToImmutableSortedDictionary(figure => figure.Name, figure => figure.Value, StringComparer.Ordinal)
                .Add("warnings", _warnings)
                .Add("milliseconds", (long)time.GetElapsedTime(_started).TotalMilliseconds)
        );
    }
}
