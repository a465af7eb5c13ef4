using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People;

/// <summary>What administrators do with second factors: require them and reset them.</summary>
internal sealed class SecondFactors(
    PeopleStore store,
    SessionStore sessions,
    SignInThrottle throttle,
    SignInSecrets secrets,
    SignInAlerts alerts,
    FormatGuard format
)
{
    public async Task<string> SetRequiredAsync(bool isRequired, Person by, CancellationToken cancellationToken)
    {
        if (store.Current.SignIn.RequireSecondFactor == isRequired)
            return "Nothing changed.";
        await format.RequireAsync("A second factor", cancellationToken, SignInRecord.SinceFormat);
        await store.ChangeAsync(
            people => people with { SignIn = people.SignIn with { RequireSecondFactor = isRequired } },
            isRequired ? "made a second factor required" : "made a second factor optional",
            by,
            cancellationToken
        );
        if (isRequired)
            return "A second factor is now required. Local users without one must sign in again and set one up.";
        alerts.Report(SignInSignals.RequirementRemoved(by));
        return "A second factor is now optional. Users who have one keep it.";
    }

    public async Task<string> ResetAsync(string name, Person by, CancellationToken cancellationToken)
    {
        // Otherwise an administrator who knows another's password could approve their own requests.
        if (!by.IsOnNode)
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "second-factor.node-only",
                "A second factor can be reset only from the command line on a node.",
                "Run as root on a node: holdfast console second-factor reset NAME"
            );

        SecondFactorRecord? factor = null;
        await store.ChangeAsync(Remove, $"reset the second factor of {name}", by, cancellationToken);
        throttle.Forget(name);
        alerts.Report(SignInSignals.FactorRemoved(name, by));
        await secrets.DeleteAsync(SignInSecrets.NameOfSeed(factor!.Id), cancellationToken);
        await sessions.EndAllAsync(name, by, cancellationToken);
        return $"The second factor of {name} was removed, and {name} was signed out. The password is unchanged.";

        PeopleRecord Remove(PeopleRecord people)
        {
            factor = people.SignIn.FactorOf(name)
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "second-factor.not-found",
                    $"No user named {name} has a second factor.",
                    "List the users with 'holdfast console second-factor show'."
                );
            return people with { SignIn = people.SignIn.WithFactor(name, null) };
        }
    }
}
