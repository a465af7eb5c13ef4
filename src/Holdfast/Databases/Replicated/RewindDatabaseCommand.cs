using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database rewind</c></summary>
internal static class RewindDatabaseCommand
{
    public static Verb Create()
    {
        var name = new Argument<string>("NAME") { Description = "The role, or its database's name in the vault." };
        var (yes, point) = (Confirmation.Option(), new TargetOptions());
        var job = Arguments.Text("--job", "The log job whose vault to use. The default is the first by name.", "JOB");
        const string Help = "Return the database of a role to an earlier point, from its backups.";
        const string Example = "holdfast database rewind orders --target-time '2026-11-21 13:05:00'";
        var verb = point.AddPointTo(new Verb("rewind", Help, Example) { name, job, yes });
        return verb.Destructive().Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken stop)
        {
            if (await StandaloneRewind.FindAsync(run, run.Get(name), stop) is { } standalone)
                await StandaloneRewind.RunAsync(
                    run,
                    standalone,
                    point.ReadRewind(run, run.Get(job)),
                    point.AcceptsStatements(run),
                    yes,
                    stop
                );
            else if (run.IsDryRun)
                DryRun.Show(run, await PreviewAsync(run, stop));
            else
                await RewindAsync(run, stop);
        }

        async Task<string> PreviewAsync(Invocation run, CancellationToken stop)
        {
            var call = ReplicatedDatabaseApi.PreviewRewind.At(run.Get(name));
            return (await run.Agent.CallAsync(call, point.ReadRewind(run, run.Get(job)), stop)).Message;
        }

        async Task RewindAsync(Invocation run, CancellationToken stop)
        {
            var (database, request) = (run.Get(name), point.ReadRewind(run, run.Get(job)));
            Confirmation.Ask(run, yes, $"{await PreviewAsync(run, stop)} Continue?");
            var rewind = await run.Agent.CallAsync(ReplicatedDatabaseApi.Rewind.At(database), request, stop);
            await ProgressView.RunAsync(run.Report, rewind.Message, async _ =>
            {
                while (rewind.Phase is not (RewindPhase.Done or RewindPhase.Failed))
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(250), run.Surroundings.Time, stop);
                    var now = (await run.Agent.CallAsync(ReplicatedDatabaseApi.Get.At(database), stop)).Rewind;
                    rewind = now?.Id == rewind.Id ? now : throw Failed("Another request has replaced this one.");
                }
            });
            if (rewind.Phase == RewindPhase.Failed)
                throw Failed(rewind.Message);
            await DatabaseWait.UntilHealthyAsync(run, database, "rewound", TimeSpan.FromDays(1), stop);
            run.Report.Result(rewind, _ => run.Report.Line(rewind.Message));
        }
    }

    private static HoldfastException Failed(string cause) => new(ErrorKind.Conflict, "database.rewind-failed", cause);
}
