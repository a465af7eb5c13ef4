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

    public static Verb AcceptChange()
    {
        var (name, yes) = (FleetCommands.Name(), Confirmation.Option());
        const string Summary = "Accept a suspect change. Retention then no longer keeps the snapshots before it.";
        return new Verb("accept-change", Summary, "holdfast fleet accept-change web1 --dry-run") { name, yes }
            .Destructive(async (run, stop) => [await DescribeAsync(run, stop)])
            .Does(
                async (run, stop) =>
                {
                    Confirmation.Ask(run, yes, $"{await DescribeAsync(run, stop)} Accept the change?");
                    run.Report.Done(await run.Agent.CallAsync(FleetApi.AcceptChange.At(run.Get(name)), stop));
                }
            );

        async Task<string> DescribeAsync(Invocation run, CancellationToken stop) =>
            (await run.Agent.CallAsync(FleetApi.GetMachine.At(run.Get(name)), stop)).KeptBySuspicion is { } kept
                ? $"The next prune would remove {Plural.Of(kept, "snapshot")} from before the change. "
                    + "Off-site vaults follow their own rules."
                : $"Machine {run.Get(name)} has no suspect change.";
    }

    public static Verb CompleteRecovery() =>
        new Verb(
            "complete-recovery",
            "Resume the fleet's retention, which a recovery has paused.",
            "holdfast fleet complete-recovery"
        )
            .Destructive((run, stop) => FleetPreviews.CompleteRecoveryAsync(run.Agent, stop))
            .Does(async (run, stop) => run.Report.Done(await run.Agent.CallAsync(FleetApi.CompleteRecovery, stop)));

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
