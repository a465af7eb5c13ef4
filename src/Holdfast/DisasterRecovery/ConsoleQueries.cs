using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The hidden commands that the agent runs for the REST API, which links no vault code.</summary>
internal static class ConsoleQueries
{
    public static Verb Scenarios() =>
        new Verb("scenarios", "Describe the scenarios as JSON.", "holdfast recover scenarios") { Hidden = true }.Does(
            async (run, stop) =>
            {
                var isAppliance = await Appliance.FindAsync(run.Agent, stop) is not null;
                var scenarios = DisasterScenarios.All.Select(one =>
                    one.Info.NeedsAppliance && !isAppliance
                        ? one.Info with
                        {
                            Unavailable = "Available only in the console of a recovery appliance.",
                        }
                        : one.Info
                );
                run.Report.JsonLine<IReadOnlyList<ScenarioInfo>>([.. scenarios]);
            }
        );

    public static Verb Unfinished() =>
        new Verb("unfinished", "List the unfinished recoveries as JSON.", "holdfast recover unfinished")
        {
            Hidden = true,
        }.Does(
            (run, _) =>
            {
                run.Report.JsonLine(ListUnfinished(JournalStore.In(null, run.Surroundings.Environment)));
                return Task.CompletedTask;
            }
        );

    public static IReadOnlyList<UnfinishedRecovery> ListUnfinished(JournalStore journals)
    {
        if (journals.ReadCurrent() is not { } journal)
            return [];
        var (isRunning, vault) = (journals.IsRunning(), journal.VaultName ?? journal.Vault);
        var error = isRunning ? null : journal.Error;
        return [new(journal.Id, journal.Started, isRunning, error, vault, journal.Options, journal.PlanToResume())];
    }

    /// <summary>Unlike <c>--dry-run</c>, it succeeds when the plan has blockers.</summary>
    public static Verb Plan()
    {
        var shared = new RecoverOptions();
        var scenario = new Argument<string>("SCENARIO") { Description = "The scenario." };
        var options = Arguments.Repeated("--set", "An option of the scenario.", "NAME=VALUE");
        var verb = new Verb("plan", "Print a scenario's plan as JSON.", "holdfast recover plan volume --set volume=db")
        {
            scenario,
            options,
        };
        verb.Hidden = true;
        return shared
            .AddTo(verb)
            .Does((run, stop) => shared.UseAsync(run, context => PrintAsync(run, context, stop), stop));

        async Task PrintAsync(Invocation run, DisasterRecoveryContext context, CancellationToken stop)
        {
            Dictionary<string, string> given = [];
            foreach (var pair in run.Get(options).Select(text => text.Split('=', 2)))
                given[pair[0]] = pair.ElementAtOrDefault(1) ?? "";
            var runner = new DisasterRecoveryRunner(context, JournalStore.In(null, run.Surroundings.Environment));
            run.Report.JsonLine(await runner.PlanAsync(DisasterScenarios.Require(run.Get(scenario)), given, stop));
        }
    }
}
