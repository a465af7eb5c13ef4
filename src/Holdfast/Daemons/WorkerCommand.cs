using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Workers.Jobs;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast worker KIND</c>: one attempt at a run of a job, started by the agent under the leash. Its assignment is the first line on standard input; it prints JSON lines.</summary>
internal static class WorkerCommand
{
    public static Verb Create()
    {
        var kind = new Argument<string>("KIND") { Description = "The job kind: the value of the job's run key." };
        return new Verb("worker", "Execute one job run for the agent. To start a job, use 'job run'.", "holdfast worker command") { kind }.AsHidden()
            .Does(async (run, stop) => await WorkerHost.RunAsync(run.Get(kind), run.Surroundings.ForWorker(), stop));
    }

    private static Verb AsHidden(this Verb verb)
    {
        verb.Hidden = true;
        return verb;
    }
}
