using Holdfast.Management.Alerts;
using Holdfast.Management.People.Sso;
using Holdfast.Management.Recoveries;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.People;

/// <summary>Saves the last use of tokens, and watches their expiry and the identity provider.</summary>
internal sealed partial class SignInWatch(
    PeopleStore store,
    TokenUsage usage,
    SsoProvider provider,
    FormatGuard format,
    TimeProvider time,
    ILogger<SignInWatch> logger
)
{
    public Task SaveUsageAsync(CancellationToken cancellationToken) =>
        RepeatAsync(
            "save the last use of API tokens",
            TimeSpan.FromSeconds(5),
            () => usage.SaveAsync([.. store.Current.Tokens.Select(token => token.Id)], cancellationToken),
            cancellationToken
        );

    public Task WatchAsync(AlertService alerts, CancellationToken cancellationToken) =>
        RepeatAsync(
            "check API tokens and single sign-on",
            TimeSpan.FromSeconds(30),
            () => ObserveAsync(alerts, cancellationToken),
            cancellationToken
        );

    private async Task ObserveAsync(AlertService alerts, CancellationToken cancellationToken)
    {
        var people = store.Current;
        var signals = SignInSignals.ExpiringTokens(people.Tokens, usage.LastUseOf, time.GetUtcNow());
        try
        {
            if (people.SignIn.Sso is { } sso)
                await provider.DiscoverAsync(sso.Issuer, cancellationToken);
        }
        catch (HoldfastException error)
        {
            signals = signals.Add(SignInSignals.SsoUnavailable(error.Message));
        }

        // An earlier release cannot read an alert with these triggers.
        if (signals.IsEmpty || await format.IsReachedAsync(cancellationToken, SignInRecord.SinceFormat))
            await alerts.TellAsync(new AlertInput.Observed(SignInSignals.Source, signals), cancellationToken);
    }

    private async Task RepeatAsync(string task, TimeSpan interval, Func<Task> run, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(interval, time, cancellationToken);
            try
            {
                await run();
            }
            catch (HoldfastException error)
            {
                LogFailed(logger, task, error.Message);
            }
        }
    }

    [LoggerMessage(6801, LogLevel.Warning, "Cannot {Task}: {Reason}")]
    private static partial void LogFailed(ILogger logger, string task, string reason);
}
