using Holdfast.Management.Alerts;
using Holdfast.Management.Feed;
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
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(30);

    public IEnumerable<Rule> Rules(AlertService alerts) =>
        [
            new(SaveUsageAsync, () => usage.Version) { Rest = _ => SaveInterval },
            new(stop => WatchAsync(alerts, stop), () => null) { FirstDelay = WatchInterval },
        ];

    private async Task<TimeSpan> SaveUsageAsync(CancellationToken cancellationToken)
    {
        var save = usage.SaveAsync([.. store.Current.Tokens.Select(token => token.Id)], cancellationToken);
        return await TryAsync("save the last use of API tokens", save) ? Rule.Refresh : SaveInterval;
    }

    private async Task<TimeSpan> WatchAsync(AlertService alerts, CancellationToken cancellationToken)
    {
        await TryAsync("check API tokens and single sign-on", ObserveAsync(alerts, cancellationToken));
        return WatchInterval;
    }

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

    private async Task<bool> TryAsync(string task, Task run)
    {
        try
        {
            await run;
            return true;
        }
        catch (HoldfastException error)
        {
            LogFailed(logger, task, error.Message);
            return false;
        }
    }

    [LoggerMessage(6801, LogLevel.Warning, "Cannot {Task}: {Reason}")]
    private static partial void LogFailed(ILogger logger, string task, string reason);
}
