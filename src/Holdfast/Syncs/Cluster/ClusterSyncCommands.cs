using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Cli.Syncs;

/// <summary>The commands for the named syncs of a cluster.</summary>
internal static class ClusterSyncCommands
{
    /// <summary>How long to wait for an operation that reads whole trees.</summary>
    public static readonly TimeSpan ScanLimit = TimeSpan.FromMinutes(30);

    public static VerbGroup AddTo(VerbGroup group)
    {
        Verb[] verbs =
        [
            SyncStatusCommands.List(),
            SyncStatusCommands.Show(),
            SyncTrialCommands.Test(),
            SyncTrialCommands.Preview(),
            Start(),
            Pause(),
            Resume(),
            SyncBrakeCommands.Confirm(),
            SyncBrakeCommands.Reject(),
            SyncFileCommands.Conflicts(),
            SyncFileCommands.Locks(),
            SyncFileCommands.Unlock(),
            Delete(),
        ];
        foreach (var verb in verbs)
            group.Add(verb);
        return group;
    }

    public static Argument<string> Name() => new("SYNC") { Description = "The name of the sync." };

    private static Verb Start()
    {
        var name = Name();
        var verb = new Verb(
            "start",
            "Run a cluster sync now. A monitor rescans its endpoints.",
            "holdfast sync start projects"
        )
        {
            name,
        };
        return verb.Destructive()
            .Does(
                async (run, stop) =>
                {
                    if (run.IsDryRun)
                    {
                        run.Agent.AnswerLimit = ScanLimit;
                        SyncTrialCommands.Show(
                            run.Report,
                            await run.Agent.CallAsync(SyncApi.Preview.At(run.Get(name)), stop)
                        );
                        return;
                    }

                    run.Report.Done(await run.Agent.CallAsync(SyncApi.Run.At(run.Get(name)), stop));
                }
            );
    }

    private static Verb Resume()
    {
        var name = Name();
        return new Verb("resume", "Resume a paused cluster sync.", "holdfast sync resume projects") { name }.Does(
            async (run, cancellationToken) =>
                run.Report.Done(await run.Agent.CallAsync(SyncApi.Resume.At(run.Get(name)), cancellationToken))
        );
    }

    private static Verb Pause()
    {
        var name = Name();
        var reason = Arguments.Text("--reason", "A note that is shown with its state.", "TEXT");
        var verb = new Verb(
            "pause",
            "Pause a cluster sync. It catches up when it is resumed.",
            "holdfast sync pause projects --reason migration"
        )
        {
            name,
            reason,
        };
        return verb.Does(
            async (run, cancellationToken) =>
            {
                var request = new JobPauseRequest(run.Get(reason));
                run.Report.Done(await run.Agent.CallAsync(SyncApi.Pause.At(run.Get(name)), request, cancellationToken));
            }
        );
    }

    private static Verb Delete()
    {
        var name = Name();
        var yes = Confirmation.Option();
        var verb = new Verb(
            "delete",
            "Stop and delete a cluster sync. Its files and kept versions stay.",
            "holdfast sync delete projects"
        )
        {
            name,
            yes,
        };
        return verb.Destructive((run, stop) => SyncPreviews.DeleteAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Stop and delete the sync {run.Get(name)}? Its files stay.");
                    run.Report.Done(await run.Agent.CallAsync(SyncApi.Delete.At(run.Get(name)), cancellationToken));
                }
            );
    }
}
