using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Formatting;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.People;

/// <summary>The alert signals of tokens, second factors and single sign-on. Pure.</summary>
internal static class SignInSignals
{
    public const string Source = "sign-in";
    private static readonly TimeSpan Notice = TimeSpan.FromDays(7);
    private static readonly TimeSpan InUse = TimeSpan.FromDays(31);

    /// <summary>Leaves out tokens that are unused or were meant to be short-lived.</summary>
    public static ImmutableArray<AlertSignal> ExpiringTokens(
        IEnumerable<TokenRecord> tokens,
        Func<string, DateTimeOffset?> lastUseOf,
        DateTimeOffset now
    ) =>
        [
            .. from token in tokens
            where token.Expires > now && token.Expires - now <= Notice
            where token.Created is null || token.Expires - token.Created > 2 * Notice
            where now - lastUseOf(token.Id) <= InUse
            select new AlertSignal
            {
                Trigger = AlertTrigger.TokenExpiring,
                Subject = $"token:{token.Id}",
                Sentence = $"API token {token.Name} expires at {Phrases.Instant(token.Expires)}.",
                Because = "It was used within the last month.",
                Hint = $"Replace it with 'holdfast token create', then run 'holdfast token revoke {token.Id}'.",
            },
        ];

    public static AlertSignal WrongCode(Person user) =>
        new()
        {
            Trigger = AlertTrigger.SecondFactorFailed,
            Subject = $"user:{user.Name}",
            Sentence = $"Sign-ins as {user.Name} have the correct password but a wrong code.",
            Because = $"The last one came from {user.Address}.",
            Hint = $"If that was someone else, replace the password: holdfast console password {user.Name}",
        };

    public static AlertSignal FactorRemoved(string user, Person by) =>
        Removed($"user:{user}", $"The second factor of {user} was removed.", by);

    public static AlertSignal RequirementRemoved(Person by) =>
        Removed("second-factor", "A second factor is no longer required.", by);

    public static AlertSignal SsoUnavailable(string reason) =>
        new()
        {
            Trigger = AlertTrigger.SsoUnavailable,
            Subject = "sso",
            Sentence = "Single sign-on is unavailable.",
            Because = reason,
            Hint = "Check the identity provider. Local users and existing sessions are not affected.",
        };

    private static AlertSignal Removed(string subject, string sentence, Person by) =>
        new()
        {
            Trigger = AlertTrigger.SecondFactorRemoved,
            Subject = subject,
            Sentence = sentence,
            Because = $"{by.Name} changed this from {by.Address}.",
            Hint = "If that was not intended, check the audit log and 'holdfast console second-factor show'.",
        };
}
