using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet token …</c></summary>
internal static class FleetTokenCommands
{
    public static VerbGroup Create() =>
        new("token", "Manage the tokens that enroll many machines.", "holdfast fleet token list")
        {
            FleetAddCommand.Create(isMultiUse: true),
            new Verb("list", "List the multi-use tokens that have not expired.", "holdfast fleet token list").Does(
                (run, stop) => run.ShowAsync(FleetApi.ListTokens, list => FleetText.WriteTokens(list, run.Report), stop)
            ),
            Revoke(),
        };

    public static Argument<string> Name() => new("NAME") { Description = "The token's name." };

    private static Verb Revoke()
    {
        var name = Name();
        var verb = new Verb("revoke", "Revoke a multi-use token.", "holdfast fleet token revoke office") { name };
        verb.Destructive((run, stop) => FleetPreviews.RevokeTokenAsync(run.Agent, run.Get(name), stop));
        return verb.Does(
            async (run, stop) =>
                run.Report.Done(await run.Agent.CallAsync(FleetApi.RevokeToken.At(run.Get(name)), stop))
        );
    }
}
