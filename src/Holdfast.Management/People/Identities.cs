using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;

namespace Holdfast.Management.People;

/// <summary>Decides who is behind a session or token, and what access they have now. Pure.</summary>
internal static class Identities
{
    // No local user has a colon in their name.
    private const string SsoPrefix = "sso:";

    /// <summary>The principal of an SSO user. Names can change hands, so they are no part of it.</summary>
    public static string SsoIdOf(string issuer, string subject) =>
        SsoPrefix + Secrets.HashOf($"{issuer}\n{subject}")[..16];

    /// <summary>The name of an SSO user in the audit log, which no local user, token or node can have.</summary>
    public static string AuditNameOf(SsoUserRecord user) => $"{user.Id} ({user.Name})";

    /// <summary>An SSO user's level follows the current mapping, unless a linked local user is disabled.</summary>
    public static AccessLevel LevelOf(PeopleRecord people, string principal)
    {
        if (!IsSso(principal))
            return people.Find(principal) is { Disabled: false } local ? local.Level : AccessLevel.None;
        if (people.SignIn.Sso is not { } sso || people.SignIn.FindSsoUser(principal) is not { } user)
            return AccessLevel.None;
        if (AliasesOf(people, principal).Any(alias => people.Find(alias) is { Disabled: true }))
            return AccessLevel.None;
        return sso
            .Groups.Where(group => user.Groups.Contains(group.Name))
            .Select(group => group.Level)
            .DefaultIfEmpty(AccessLevel.None)
            .Max();
    }

    public static Person? OfSession(PeopleRecord people, SessionRecord session, string address)
    {
        var level = LevelOf(people, session.Person);
        var ssoUser = people.SignIn.FindSsoUser(session.Person);
        if (level == AccessLevel.None || (ssoUser is null && !HasCurrentFactor(people.SignIn, session)))
            return null;
        return new Person(ssoUser is null ? session.Person : AuditNameOf(ssoUser), level, address, session)
        {
            Aliases = AliasesOf(people, session.Person),
        };
    }

    /// <summary>The access that a token's owner has now.</summary>
    public static AccessLevel OwnerLevelOf(PeopleRecord people, TokenRecord token, AccessRecord grants) =>
        TokenCreators.HasFullAccess(token.By) ? AccessLevel.Admin
        : token.Certificate is { } subject ? grants.LevelOf(subject)
        : TokenCreators.DependsOnGrant(token.By) ? TokenCreators.GrantedLevelOf(token.By, grants)
        : LevelOf(people, token.By);

    /// <summary>Whether a stored token keeps a level of its own until the upgrade is finished.</summary>
    public static bool PredatesOwnerLimit(TokenRecord token) => !token.FollowsOwner && !IsSso(token.By);

    /// <param name="level">The access that the token has now.</param>
    public static Person? OfToken(PeopleRecord people, TokenRecord token, AccessLevel level, string address)
    {
        if (level == AccessLevel.None)
            return null;
        return new Person($"token {token.Name}", level, address, Behind: token.By)
        {
            Areas = token.Areas,
            Aliases = AliasesOf(people, token.By),
        };
    }

    private static bool IsSso(string principal) => principal.StartsWith(SsoPrefix, StringComparison.Ordinal);

    private static bool HasCurrentFactor(SignInRecord state, SessionRecord session) =>
        session.Factor == state.FactorOf(session.Person)?.Id
        && (session.Factor is not null || !state.RequireSecondFactor);

    private static ImmutableArray<string> AliasesOf(PeopleRecord people, string principal) =>
        [
            .. from link in people.SignIn.Links
            let id = SsoIdOf(link.Issuer, link.Subject)
            where link.User == principal || id == principal
            select id == principal ? link.User : id,
        ];
}
