using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People;

/// <summary>Local users.</summary>
internal sealed class PeopleDesk(
    PeopleStore store, SessionStore sessions, SignInThrottle throttle, SignInSecrets secrets,
    Func<ManagementSettings> settings, FormatGuard format)
{
    private const int ShortestPassword = 12;
    private const int LongestPassword = 200;

    private PeopleRecord People => store.Current;

    /// <summary>Everybody who may sign in.</summary>
    public IReadOnlyList<PersonRecord> List() => [.. People.People.OrderBy(person => person.Name, StringComparer.Ordinal)];

    /// <summary>Somebody who may sign in; null when there is nobody of that name.</summary>
    public PersonRecord? Find(string name) => People.Find(name);

    /// <summary>How many accounts there are that could approve what somebody asks for.</summary>
    public int ApproversBeside(Person asker) => People.People.Select(person => person.Name).Concat(People.SignIn.SsoUsers.Select(user => user.Id)).Count(other => LevelOf(other) == AccessLevel.Admin && !asker.Is(other));

    /// <summary>A sentence, after a space, about the tokens that end if a user is deleted or disabled.</summary>
    public string DescribeEndingTokens(string name) =>
        People.Tokens.Where(token => token.By == name).Select(token => token.Name).ToList() is [_, ..] names
            ? $" Their API tokens are revoked: {string.Join(", ", names)}."
            : "";

    /// <summary>The access that a local or SSO user has now.</summary>
    public AccessLevel LevelOf(string principal) => Identities.LevelOf(People, principal);

    /// <summary>Whether a local user has a second factor.</summary>
    public bool HasSecondFactor(string name) => People.SignIn.FactorOf(name) is not null;

    /// <summary>Who a cookie's secret belongs to; null when to nobody.</summary>
    public Person? FindSession(string secret, string address) => sessions.Find(secret) is { } session ? Identities.OfSession(People, session, address) : null;

    /// <summary>Ends a session.</summary>
    public Task SignOutAsync(Person person, CancellationToken cancellationToken) =>
        sessions.EndAsync(session => session.Hash == person.Session?.Hash, $"signed out {person.Name}", person, cancellationToken);

    /// <summary>Makes or changes a person. Whose password or level changes is signed out everywhere.</summary>
    /// <returns>The one-time password, when one was asked for.</returns>
    /// <exception cref="HoldfastException">Codes <c>person.invalid</c>, <c>person.last-admin</c>.</exception>
    public async Task<string?> PutAsync(string name, PersonPut put, Person by, CancellationToken cancellationToken)
    {
        UserName.Require(name);
        if (UserName.IsEmail(name))
            await format.RequireAsync("An email address as a user name", cancellationToken, UserName.EmailSinceFormat);
        if (put is { Password: not null, OneTimePassword: true }) throw Invalid("password", "cannot be combined with oneTimePassword.");
        if (put.Password is { } chosen) RequirePassword(chosen);
        if (put.Level is AccessLevel.None) throw Invalid("level", "cannot be none; disable the user instead.");
        if (People.Find(name) is null && put is { Password: null, OneTimePassword: false }) throw Invalid("password", "is required unless oneTimePassword is set.");
        var oneTime = put.OneTimePassword ? Secrets.MakePassword() : null;
        var hash = (oneTime ?? put.Password) is { } password ? PasswordHash.Make(password) : null;
        PersonRecord Changed(PersonRecord? known) => new(
            name, put.Level ?? known?.Level ?? AccessLevel.Viewer, hash ?? known!.Password,
            hash is null ? known!.OneTime : oneTime is not null, put.Disabled ?? known?.Disabled ?? false,
            hash is null ? known!.PasswordBy : by.Principal);
        await store.ChangeAsync(
            people =>
            {
                var next = UserChanges.Save(people, Changed(people.Find(name)));
                RequireAdmins(people, next);
                return next;
            }, UserChanges.Describe(People.Find(name), Changed(People.Find(name))), by, cancellationToken);
        if (hash is not null) throttle.Forget(name); // Nobody guessed at the new one yet.
        await sessions.EndAllAsync(name, by, cancellationToken);
        return oneTime;
    }

    /// <summary>
    /// Removes a person, their second factor, tokens and sessions. A link to an SSO user stays, so that a new account
    /// of this name is no second person.
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>person.not-found</c>, <c>person.last-admin</c>.</exception>
    public async Task RemoveAsync(string name, Person by, CancellationToken cancellationToken)
    {
        SecondFactorRecord? factor = null;
        await store.ChangeAsync(
            people =>
            {
                factor = people.SignIn.FactorOf(name);
                if (people.Find(name) is null) throw new HoldfastException(ErrorKind.NotFound, "person.not-found",
                    $"User {name} does not exist.", "See 'holdfast user list'.");
                var next = UserChanges.Delete(people, name);
                RequireAdmins(people, next);
                return next;
            }, $"removed user {name} ({Phrases.Word(People.Find(name)?.Level ?? AccessLevel.None)})",
            by, cancellationToken);
        if (factor is not null) await secrets.DeleteAsync(SignInSecrets.NameOfSeed(factor.Id), cancellationToken);
        await sessions.EndAllAsync(name, by, cancellationToken);
    }

    /// <summary>Validates a new password.</summary>
    /// <exception cref="HoldfastException">Code <c>person.invalid</c>.</exception>
    public static void RequirePassword(string password)
    {
        if (password.Length is < ShortestPassword or > LongestPassword) throw Invalid("password", $"has {password.Length} characters; it must have {ShortestPassword} to {LongestPassword}.");
    }

    // Root on a node could always make one, but nobody should have to find a node for it.
    private void RequireAdmins(PeopleRecord before, PeopleRecord after) =>
        RequireAdmins(before.People.Count(IsAdmin), after.People.Count(IsAdmin), settings().SecondPerson.IsOn);

    /// <summary>Refuses a change that leaves too few enabled administrators.</summary>
    public static void RequireAdmins(int had, int has, bool hasApprovals)
    {
        if (had > 0 && has == 0) throw new HoldfastException(ErrorKind.Conflict, "person.last-admin", "This would remove the last administrator.", "Make another user an administrator first.");
        if (had > 1 && has == 1 && hasApprovals)
            throw new HoldfastException(ErrorKind.Conflict, "person.last-approver", "Approvals need two administrators, and only one would remain.", "Make another user an administrator first, or turn approvals off.");
    }

    public static bool IsAdmin(PersonRecord person) => person is { Level: AccessLevel.Admin, Disabled: false };

    private static HoldfastException Invalid(string field, string message) => new(ErrorKind.Invalid, "person.invalid", $"{field}: {message}", "Nothing was changed.");
}
