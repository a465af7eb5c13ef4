using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Contracts;
using Holdfast.Contracts.Users;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast console second-factor …</c></summary>
internal static class SecondFactorCommands
{
    public static VerbGroup Create() =>
        new(
            "second-factor",
            "Require and reset the second factor of local users.",
            "holdfast console second-factor show"
        )
        {
            Show(),
            Set(),
            Reset(),
        };

    private static Verb Show() =>
        new Verb(
            "show",
            "Show whether a second factor is required, and who has one.",
            "holdfast console second-factor show"
        ).Does(
            async (run, cancellationToken) =>
            {
                var policy = await run.Agent.CallAsync(SecondFactorApi.GetPolicy, cancellationToken);
                if (run.Json)
                {
                    var users = await run.Agent.GetTextAsync(UserApi.List, cancellationToken);
                    run.Report.JsonText(
                        $$"""{"required":{{(policy.Required ? "true" : "false")}},"users":{{users}}}"""
                    );
                    return;
                }

                run.Report.Line($"A second factor is {(policy.Required ? "required" : "optional")}.");
                UserCommands.Write(await run.Agent.CallAsync(UserApi.List, cancellationToken), run.Report);
            }
        );

    private static Verb Set()
    {
        var policy = new Argument<string>("POLICY") { Description = "required or optional." };
        policy.AcceptOnlyFromAmong("required", "optional");
        return new Verb(
            "set",
            "Set whether local users need a second factor. Users without one then set it up at sign-in.",
            "holdfast console second-factor set required"
        )
        {
            policy,
        }.Does(
            async (run, cancellationToken) =>
            {
                var request = new SecondFactorPolicy(run.Get(policy) == "required");
                run.Report.Done(await run.Agent.CallAsync(SecondFactorApi.PutPolicy, request, cancellationToken));
            }
        );
    }

    private static Verb Reset()
    {
        var (name, yes) = (new Argument<string>("NAME") { Description = "The user name." }, Confirmation.Option());
        return new Verb(
            "reset",
            "Remove a user's second factor and recovery codes, and sign the user out. Audited.",
            "holdfast console second-factor reset anna"
        )
        {
            name,
            yes,
        }
            .Destructive((run, stop) => CredentialPreviews.ResetSecondFactorAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Remove the second factor of {run.Get(name)}?");
                    run.Report.Done(
                        await run.Agent.CallAsync(SecondFactorApi.Reset.At(run.Get(name)), cancellationToken)
                    );
                }
            );
    }
}
