using System.Text.Json;
using Holdfast.Agent.Rehearsals;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers.Rehearsals;

namespace Holdfast.Cli.Daemons;

/// <summary><c>holdfast rehearsal</c>: the released form of <see cref="RehearsalHelpers.Rehearse"/>.</summary>
internal static class RehearsalCommand
{
    public static Verb Create() => new Verb("rehearsal", "Run an isolated rehearsal (internal; started by the agent). Use 'holdfast rehearse' instead.", "holdfast rehearsal") { Hidden = true }
        .Does(async (run, cancellationToken) =>
        {
            var script = run.Surroundings.Environment(RehearsalScript.Variable)
                ?? throw new HoldfastException(ErrorKind.Invalid, "rehearsal.no-script", "There is nothing to rehearse.", "This command is internal. Use 'holdfast rehearse ROLE'.");
            run.Report.JsonLine(await RehearsalEntry.RunAsync(JsonSerializer.Deserialize(script, RehearsalJson.Default.RehearsalScript)!, cancellationToken), RehearsalJson.Default.RehearsalOutcome);
        });
}
