using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Workers;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast worker KIND</c>: one attempt at a run of a job, started by the agent under the leash. Its assignment is the first line on standard input; it prints JSON lines.</summary>
internal static class WorkerCommand
{
    public static Verb Create()
    {
        var kind = new Argument<string>("KIND") { Description = "The job kind: the value of the job's run key." };
        return new Verb("worker", "Execute one job run for the agent. To start a job, use 'job run'.", "holdfast worker command") { kind }.AsHidden()
            .Does(async (run, stop) => await RunAsync(run.Get(kind), run.Surroundings.ForWorker(), stop));
    }

    private static async Task<int> RunAsync(string kind, WorkerEnvironment environment, CancellationToken stop)
    {
        if (kind is SyncAgentLink.EndpointWorker or SyncAgentLink.TrialWorker)
        {
            await (kind == SyncAgentLink.EndpointWorker ? EndpointWorker.RunAsync(environment, stop) : TrialWorker.RunAsync(environment, stop));
            return (int)ExitCode.Ok;
        }

        var worker = JobWorkers.Find(kind, environment.Time)
            ?? throw new HoldfastException(ErrorKind.Invalid, "worker.kind-unknown", $"This version has no worker for '{kind}'.", "Upgrade every node with 'holdfast cluster upgrade'.");
        var talk = new WorkerTalk(environment);
        try
        {
            var assignment = await talk.AssignmentAsync(stop);
            using var disks = HeldDisks.Take(assignment.Disks, assignment.Node);
            talk.BeforeClaim = disks.EnsureInPlace;
            var result = await worker.RunAsync(assignment, talk, stop);
            talk.Result(result);
            return (int)(result.Completed ? ExitCode.Ok : result.Error == ErrorClass.Transient ? ExitCode.Unavailable : ExitCode.Conflict);
        }
        catch (HoldfastException error)
        {
            talk.Result(worker.ResultOf(error));
            throw;
        }
        finally
        {
            talk.EndLog(); // Also of one that was told to stop, which leaves no result.
        }
    }

    private static Verb AsHidden(this Verb verb)
    {
        verb.Hidden = true;
        return verb;
    }
}
