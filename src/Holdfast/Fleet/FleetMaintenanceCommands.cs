using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Fleet;

/// <summary>The commands that maintain the fleet's vaults and its secret.</summary>
internal static class FleetMaintenanceCommands
{
    public static Verb Forget()
    {
        var (name, yes) = (FleetCommands.Name(), Confirmation.Option());
        var snapshot = new Argument<string>("SNAPSHOT") { Description = "At least 8 digits of the snapshot's ID." };
        return new Verb(
            "forget",
            "Delete a snapshot of a machine, such as a damaged one that stops its prune.",
            "holdfast fleet forget web1 1a2b3c4d"
        )
        {
            name,
            snapshot,
            yes,
        }
            .Destructive((run, stop) => FleetPreviews.ForgetAsync(run.Agent, run.Get(name), run.Get(snapshot), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    var (machine, id) = (run.Get(name), run.Get(snapshot));
                    Confirmation.Ask(run, yes, $"Delete snapshot {id} of {machine}? This cannot be undone.");
                    run.Report.Done(await run.Agent.CallAsync(FleetApi.Forget.At(machine, id), cancellationToken));
                }
            );
    }

    public static Verb CompleteRecovery() =>
        new Verb(
            "complete-recovery",
            "Resume the fleet's retention, which a recovery has paused.",
            "holdfast fleet complete-recovery"
        ).Does(async (run, stop) => run.Report.Done(await run.Agent.CallAsync(FleetApi.CompleteRecovery, stop)));

    public static Verb RotateSecret()
    {
        var yes = Confirmation.Option();
        return new Verb(
            "rotate-secret",
            "Rotate the sealed secret that opens the fleet server's directory. Machines need no change.",
            "holdfast fleet rotate-secret"
        )
        {
            yes,
        }
            .Destructive((run, stop) => FleetPreviews.ReplaceAsync(run.Agent, "sealed secret", stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(
                        run,
                        yes,
                        "Rotate the fleet's secret? Earlier configuration backups will not open the fleet's vaults."
                    );
                    run.Report.Done(await run.Agent.CallAsync(FleetApi.RotateSecret, cancellationToken));
                }
            );
    }
}
