using Holdfast.Contracts.Users;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People.Sso;

/// <summary>Changes the settings, users and links of single sign-on. Each method returns its message.</summary>
internal sealed class SsoAdministration(
    PeopleStore store,
    SessionStore sessions,
    SignInSecrets secrets,
    SsoProvider provider,
    FormatGuard format
)
{
    public static SsoSettings RequireConfigured(PeopleRecord people) =>
        people.SignIn.Sso
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "sso.not-configured",
            "Single sign-on is not configured.",
            "Configure it with 'holdfast sso set'."
        );

    public static HoldfastException SecretNeeded(SsoSettings sso) =>
        new(
            ErrorKind.Invalid,
            "sso.secret-needed",
            $"No secret is saved for client {sso.ClientId} of {sso.Issuer}.",
            "Enter the client secret: 'holdfast sso set --client-secret', or PUT /api/v1/sso/secret."
        );

    public async Task<string> SaveSecretAsync(SsoClientSecret client, Person by, CancellationToken cancellationToken)
    {
        SsoValidator.Validate(client);
        await format.RequireAsync("Single sign-on", cancellationToken, SignInRecord.SinceFormat);
        var name = SignInSecrets.NameOfClient(client.Issuer, client.ClientId);
        await secrets.SaveAsync(name, client.ClientSecret, cancellationToken);

        // The service can audit only together with the write of a document.
        var what = $"set the secret of SSO client {client.ClientId} of {client.Issuer}";
        await store.ChangeAsync(people => people, what, by, cancellationToken);
        return "The client secret was sealed and saved.";
    }

    public async Task<string> ConfigureAsync(SsoSettings requested, Person by, CancellationToken cancellationToken)
    {
        var sso = SsoValidator.Validate(requested);
        await format.RequireAsync("Single sign-on", cancellationToken, SignInRecord.SinceFormat);
        if (await secrets.FindAsync(SignInSecrets.NameOfClient(sso), cancellationToken) is null)
            throw SecretNeeded(sso);

        // Only for a new issuer, so that access can be withdrawn while the provider is down.
        if (store.Current.SignIn.Sso?.Issuer != sso.Issuer)
            await provider.DiscoverAsync(sso.Issuer, cancellationToken);
        var groups = sso.Groups.Select(group => $"{group.Name}={group.Level.ToString().ToLowerInvariant()}");
        var what =
            $"configured single sign-on: issuer {sso.Issuer}, client {sso.ClientId}, console {sso.ConsoleUrl}, "
            + $"claim {sso.GroupsClaim}, groups {string.Join(", ", groups)}";
        await ReplaceAsync(sso, what, by, cancellationToken);
        return $"Single sign-on is configured. Its redirect URI is {SsoRules.RedirectUriOf(sso)}";
    }

    public async Task<string> RemoveAsync(Person by, CancellationToken cancellationToken)
    {
        RequireConfigured(store.Current);
        await ReplaceAsync(null, "turned single sign-on off", by, cancellationToken);
        return "Single sign-on is off. Its users' sessions and API tokens were revoked.";
    }

    public async Task<string> RevokeAsync(string id, Person by, CancellationToken cancellationToken)
    {
        var user = store.Current.SignIn.FindSsoUser(id)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "sso.user-not-found",
                $"SSO user {id} does not exist.",
                "List the IDs with 'holdfast sso show'."
            );
        var what = $"revoked the access of {Identities.AuditNameOf(user)}";
        await store.ChangeAsync(people => SsoRules.WithoutUsers(people, [id]), what, by, cancellationToken);
        await sessions.EndAllAsync(id, by, cancellationToken);
        return $"The sessions and API tokens of {user.Name} were revoked. The provider decides on their next sign-in.";
    }

    public async Task<string> LinkAsync(string name, string subject, Person by, CancellationToken cancellationToken)
    {
        SsoValidator.ValidateSubject(subject);
        var link = new SsoLink(name, RequireConfigured(store.Current).Issuer, subject);
        await store.ChangeAsync(
            Link,
            $"linked user {name} to subject {subject} of {link.Issuer}",
            by,
            cancellationToken
        );
        return $"User {name} and subject {subject} now count as one person.";

        PeopleRecord Link(PeopleRecord people)
        {
            if (people.Find(name) is null)
                throw new HoldfastException(
                    ErrorKind.NotFound,
                    "person.not-found",
                    $"User {name} does not exist.",
                    "List users with GET /api/v1/users."
                );
            var links = people.SignIn.Links.Remove(link);
            if (links.FirstOrDefault(other => other.User == name || other with { User = name } == link) is { } taken)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "sso.already-linked",
                    $"User {taken.User} is already linked to subject {taken.Subject} of {taken.Issuer}.",
                    $"Remove that link first: holdfast sso unlink {taken.User}"
                );
            return people with { SignIn = people.SignIn with { Links = links.Add(link) } };
        }
    }

    public async Task<string> UnlinkAsync(string name, Person by, CancellationToken cancellationToken)
    {
        await store.ChangeAsync(Unlink, $"removed the SSO link of user {name}", by, cancellationToken);
        return $"The link of user {name} was removed.";

        PeopleRecord Unlink(PeopleRecord people)
        {
            var link = people.SignIn.Links.FirstOrDefault(link => link.User == name)
                ?? throw new HoldfastException(
                    ErrorKind.NotFound,
                    "sso.link-not-found",
                    $"User {name} is not linked.",
                    "List the links with 'holdfast sso show'."
                );
            return people with { SignIn = people.SignIn with { Links = people.SignIn.Links.Remove(link) } };
        }
    }

    private async Task ReplaceAsync(SsoSettings? next, string what, Person by, CancellationToken cancellationToken)
    {
        SsoSettings? previous = null;
        HashSet<string> revoked = [];
        await store.ChangeAsync(Replace, what, by, cancellationToken);
        await sessions.EndAsync(
            session => revoked.Contains(session.Person),
            "signed out all SSO users",
            by,
            cancellationToken
        );
        if (previous is not null && (previous.Issuer, previous.ClientId) != (next?.Issuer, next?.ClientId))
            await secrets.DeleteAsync(SignInSecrets.NameOfClient(previous), cancellationToken);

        PeopleRecord Replace(PeopleRecord people)
        {
            previous = people.SignIn.Sso;
            revoked = previous?.Issuer == next?.Issuer ? [] : [.. people.SignIn.SsoUsers.Select(user => user.Id)];
            return SsoRules.WithoutUsers(people with { SignIn = people.SignIn with { Sso = next } }, revoked);
        }
    }
}
