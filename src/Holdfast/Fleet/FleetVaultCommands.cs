using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet check</c>, <c>repair</c>, <c>prune</c> and <c>copy</c>.</summary>
internal static class FleetVaultCommands
{
    public static Verb Check() =>
        Create("check", () => FleetApi.Check, "Read a machine's vault and its copies, and repair any damage.");

    public static Verb Repair() =>
        Create("repair", () => FleetApi.Repair, "Rebuild the index of a machine's vault, and heal it from its copies.");

    public static Verb Copy() => Create("copy", () => FleetApi.Copy, "Copy a machine's backups off site now.");

    public static Verb Prune() =>
        Create("prune", () => FleetApi.Prune, "Apply retention to a machine's vault, and free its unused space.");

    private static Verb Create(string task, Func<Contract<Done>> contract, string help)
    {
        var name = FleetCommands.Name();
        var noWait = new Option<bool>("--no-wait") { Description = "Return as soon as the request is queued." };
        var verb = new Verb(task, help, $"holdfast fleet {task} web1") { name, noWait };
        if (task == "prune")
            verb.Destructive((run, stop) => FleetPreviews.PruneAsync(run.Agent, run.Get(name), stop));
        return verb.Does(
            async (run, stop) =>
            {
                var queued = await run.Agent.CallAsync(contract().At(run.Get(name)), stop);
                run.Report.Done(run.Get(noWait) ? queued : await WaitAsync(run, run.Get(name), task, stop));
            }
        );
    }

    private static async Task<Done> WaitAsync(Invocation run, string name, string task, CancellationToken stop)
    {
        run.Report.Info($"Waiting for the {task}. It continues on the fleet server if you stop this command.");
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), run.Surroundings.Time, stop);
            var vault = (await run.Agent.CallAsync(FleetApi.GetMachine.At(name), stop)).Vault;
            if (vault?.Tasks.First(one => one.Name == task) is not { IsPending: false } result)
                continue;
            foreach (var line in task is "check" or "repair" ? vault.Repairs.Concat(vault.Losses) : [])
                run.Report.Warn(FleetText.Escape(line));
            return result.Error is not { } error
                ? new($"The {task} of the vault of {name} succeeded.")
                : throw new HoldfastException(
                    ErrorKind.Conflict,
                    "fleet.maintenance-failed",
                    $"The {task} of the vault of {name} failed: {FleetText.Escape(error)}",
                    $"See 'holdfast fleet show {name}'."
                );
        }
    }
}
