using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Fleet;

/// <summary>The commands that list and cancel fleet jobs, and decide which computer gets them.</summary>
internal static class FleetJobCommands
{
    public static Verb Activity() =>
        new Verb("activity", "List the waiting and running backups and restores.", "holdfast fleet activity").Does(
            (run, stop) =>
                run.ShowAsync(
                    FleetApi.ListActivities,
                    list => FleetText.WriteActivities(list.Activities, run.Report),
                    stop
                )
        );

    public static Verb Cancel()
    {
        const string Summary = "Cancel a machine's waiting or running backup or restore.";
        var name = FleetCommands.Name();
        var job = new Argument<string>("JOB") { Description = "'restore', 'backup' for all backups, or a job's name." };
        return new Verb("cancel", Summary, "holdfast fleet cancel pc7 restore") { name, job }
            .Destructive((run, stop) => FleetPreviews.CancelAsync(run.Agent, run.Get(name), run.Get(job), stop))
            .Does(
                async (run, stop) =>
                    run.Report.Done(
                        await run.Agent.CallAsync(FleetApi.Cancel.At(run.Get(name)), new(run.Get(job)), stop)
                    )
            );
    }

    public static Verb Accept()
    {
        const string Summary = "Accept a computer that was refused as a clone as the real machine.";
        var (name, yes) = (FleetCommands.Name(), Confirmation.Option());
        var id = new Argument<string>("CLONE") { Description = "The clone's ID from 'fleet show'." };
        return new Verb("accept", Summary, "holdfast fleet accept web1 3f9a61c07b2e") { name, id, yes }
            .Destructive((run, stop) => FleetPreviews.AcceptAsync(run.Agent, run.Get(name), run.Get(id), stop))
            .Does(
                async (run, stop) =>
                {
                    var (machine, clone) = (run.Get(name), run.Get(id));
                    Confirmation.Ask(run, yes, $"Back up clone {clone} as {machine}, instead of the present computer?");
                    run.Report.Done(await run.Agent.CallAsync(FleetApi.AcceptClone.At(machine, clone), stop));
                }
            );
    }
}
