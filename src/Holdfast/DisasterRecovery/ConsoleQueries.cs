using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.DisasterRecovery;
using Holdfast.Workers.DisasterRecovery;

namespace Holdfast.Cli.DisasterRecovery;

/// <summary>The released, hidden commands for the <see cref="PlanningHelpers"/>.</summary>
internal static class ConsoleQueries
{
    public static Verb Scenarios() =>
        new Verb("scenarios", "Describe the scenarios as JSON.", "holdfast recover scenarios") { Hidden = true }.Does(
            async (run, stop) => run.Report.JsonLine(await PlanningQueries.ListScenariosAsync(run.Agent, stop))
        );

    public static Verb Unfinished() =>
        new Verb("unfinished", "List the unfinished recoveries as JSON.", "holdfast recover unfinished")
        {
            Hidden = true,
        }.Does(
            (run, _) =>
            {
                run.Report.JsonLine(
                    PlanningQueries.ListUnfinished(JournalStore.In(null, run.Surroundings.Environment))
                );
                return Task.CompletedTask;
            }
        );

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
