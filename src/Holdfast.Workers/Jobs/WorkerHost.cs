using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Syncs;

namespace Holdfast.Workers.Jobs;

/// <summary>Runs one attempt of a job: reads its assignment, holds its disks and reports its result.</summary>
internal static class WorkerHost
{
    public static async Task<int> RunAsync(string kind, WorkerEnvironment environment, CancellationToken stop)
    {
        if (kind is SyncAgentLink.EndpointWorker or SyncAgentLink.TrialWorker)
        {
            await (
                kind == SyncAgentLink.EndpointWorker
                    ? EndpointWorker.RunAsync(environment, stop)
                    : TrialWorker.RunAsync(environment, stop)
            );
            return (int)ExitCode.Ok;
        }

        var worker = JobWorkers.Find(kind, environment.Time)
            ?? throw new HoldfastException(
                ErrorKind.Invalid,
                "worker.kind-unknown",
                $"This version has no worker for '{kind}'.",
                "Upgrade every node with 'holdfast cluster upgrade'."
            );
        var talk = new WorkerTalk(environment);
        try
        {
            var assignment = await talk.AssignmentAsync(stop);
            using var disks = HeldDisks.Take(assignment.Disks, assignment.Node);
            talk.BeforeClaim = disks.EnsureInPlace;
            var result = await worker.RunAsync(assignment, talk, stop);
            talk.Result(result);
            return (int)(
                result.Completed ? ExitCode.Ok
                : result.Error == ErrorClass.Transient ? ExitCode.Unavailable
                : ExitCode.Conflict
            );
        }
        catch (HoldfastException error)
        {
            talk.Result(worker.ResultOf(error));
            throw;
        }
        finally
        {
            talk.EndLog(); // Also after a stop, which leaves no result.
        }
    }
}
