using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Workers.Jobs;

/// <summary>What does the work of one kind of job.</summary>
internal interface IWorker
{
    JobKind Kind { get; }

    /// <summary>Reads the options as a run would, including the values that only vault code can parse.</summary>
    void Validate(JobOptionsReader reader);

    /// <summary>The result of an attempt that threw. It says whether the run is retried.</summary>
    WorkerMessage.Result ResultOf(HoldfastException error);

    /// <summary>Does it, from the assignment's checkpoint if there is one, and tells how it goes.</summary>
    /// <param name="stop">It shall stop: tell a last checkpoint and throw <see cref="OperationCanceledException"/>. Another attempt goes on from there.</param>
    /// <exception cref="HoldfastException">It failed.</exception>
    Task<WorkerMessage.Result> RunAsync(WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop);
}
