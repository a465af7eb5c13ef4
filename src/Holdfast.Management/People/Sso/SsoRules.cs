using System.Globalization;
using System.Text;
using Holdfast.Contracts.Users;
using Holdfast.Management.Api;

namespace Holdfast.Management.People.Sso;

/// <summary>Decides where single sign-on returns to, and how its users are recorded. Pure.</summary>
internal static class SsoRules
{
    public const int MostUsers = 1000;
    private const int LongestName = 100;

    public static string CallbackPath => ApiRoutes.Base + SsoApi.Callback.Path;

    public static string RedirectUriOf(SsoSettings sso) => sso.ConsoleUrl + CallbackPath;

    /// <summary>Only a page of the console: anything else would make the sign-in an open redirect.</summary>
    public static string ReturnPathOf(string? requested) =>
        requested is ['/', not '/', ..] and { Length: <= 1000 }
        && requested.All(letter => letter is > ' ' and < '\x7f' and not '\\')
            ? requested
            : "/";

    public static SsoUserRecord UserOf(SsoSettings sso, SsoClaims claims, DateTimeOffset now)
    {
        SsoValidator.ValidateSubject(claims.Subject);
        return new SsoUserRecord(
            Identities.SsoIdOf(sso.Issuer, claims.Subject),
            claims.Subject,
            OneLine(claims.Name ?? claims.Subject, LongestName),
            [.. sso.Groups.Select(group => group.Name).Where(claims.Groups.Contains)],
            now
        );
    }

    /// <summary>Lists the groups, and the other claims by name only: their values may be personal.</summary>
    public static string Describe(SsoClaims claims)
    {
        return $"Groups received: {List(claims.Groups, 10)}. Claims received: {List([.. claims.Received.Names], 30)}.";

        static string List(IReadOnlyList<string> names, int limit) =>
            names.Count == 0
                ? "none"
                : string.Join(", ", names.Take(limit))
                    + (names.Count > limit ? $" and {names.Count - limit} more" : "");
    }

    /// <summary>Records a sign-in. At the limit, users who can no longer have a session or token make room.</summary>
    public static PeopleRecord WithUser(PeopleRecord people, SsoUserRecord user)
    {
        var others = people.SignIn.SsoUsers.RemoveAll(other => other.Id == user.Id);
        if (others.Length >= MostUsers)
            others = others.RemoveAll(other => other.LastSignIn.AddDays(TokenExpiry.SsoDays + 1) < user.LastSignIn);
        if (others.Length >= MostUsers)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sso.too-many-users",
                $"The limit of {MostUsers} SSO users is reached.",
                "Remove one with 'holdfast sso revoke'."
            );
        return people with { SignIn = people.SignIn with { SsoUsers = others.Add(user) } };
    }

    /// <summary>Removes users together with their tokens, which would otherwise work again after a sign-in.</summary>
    public static PeopleRecord WithoutUsers(PeopleRecord people, IReadOnlyCollection<string> ids) =>
        people with
        {
            Tokens = people.Tokens.RemoveAll(token => ids.Contains(token.By)),
            SignIn = people.SignIn with { SsoUsers = people.SignIn.SsoUsers.RemoveAll(user => ids.Contains(user.Id)) },
        };

    /// <summary>Text from the provider, without characters that could forge or reorder a line of a log.</summary>
    public static string OneLine(string text, int longest) =>
        string.Concat(
            text.EnumerateRunes()
                .Take(longest)
                .Select(rune =>
                    Rune.GetUnicodeCategory(rune)
                        is UnicodeCategory.Control
                            or UnicodeCategory.Format
                            or UnicodeCategory.LineSeparator
                            or UnicodeCategory.ParagraphSeparator
                        ? " "
                        : rune.ToString()
                )
        );
}
