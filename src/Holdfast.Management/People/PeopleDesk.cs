using Holdfast.Cluster;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People;

/// <summary>Local users and the tokens of programs.</summary>
internal sealed class PeopleDesk(PeopleStore store, SessionStore sessions, SignInThrottle throttle, SignInSecrets secrets, TokenUsage usage, Func<ManagementSettings> settings,
    FormatGuard format, TimeProvider time)
{
    private const int ShortestPassword = 12;
    private const int LongestPassword = 200;
    private const int MostTokens = 200;

    private PeopleRecord People => store.Current;

    /// <summary>Everybody who may sign in.</summary>
    public IReadOnlyList<PersonRecord> List() => [.. People.People.OrderBy(person => person.Name, StringComparer.Ordinal)];

    /// <summary>Somebody who may sign in; null when there is nobody of that name.</summary>
    public PersonRecord? Find(string name) => People.Find(name);

    /// <summary>How many accounts there are that could approve what somebody asks for.</summary>
    public int ApproversBeside(Person asker) => People.People.Select(person => person.Name).Concat(People.SignIn.SsoUsers.Select(user => user.Id)).Count(other => LevelOf(other) == AccessLevel.Admin && !asker.Is(other));

    /// <summary>Every token.</summary>
    public IReadOnlyList<TokenRecord> Tokens() => [.. People.Tokens.OrderBy(token => token.Name, StringComparer.Ordinal)];

    /// <summary>The access that a local or SSO user has now.</summary>
    public AccessLevel LevelOf(string principal) => Identities.LevelOf(People, principal);

    /// <summary>Whether a local user has a second factor.</summary>
    public bool HasSecondFactor(string name) => People.SignIn.FactorOf(name) is not null;

    /// <summary>When a token was last used; null if no use is recorded.</summary>
    public DateTimeOffset? LastUseOf(TokenRecord token) => usage.LastUseOf(token.Id);

    /// <summary>Who a cookie's secret belongs to; null when to nobody.</summary>
    public Person? FindSession(string secret, string address) => sessions.Find(secret) is { } session ? Identities.OfSession(People, session, address) : null;

    /// <summary>Who a token's text belongs to; null when to nobody. Counts as a use of the token.</summary>
    public Person? FindToken(string text, string address)
    {
        var (hash, people, now) = (Secrets.HashOf(text), People, time.GetUtcNow());
        if (people.Tokens.FirstOrDefault(token => token.Has(hash) && token.Expires > now) is not { } token || Identities.OfToken(people, token, address) is not { } person) return null;
        usage.Record(token.Id, now);
        return person;
    }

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
        await store.ChangeAsync(
            people =>
            {
                var known = people.Find(name);
                var next = people.With(new PersonRecord(name, put.Level ?? known?.Level ?? AccessLevel.Viewer, hash ?? known!.Password, hash is null ? known!.OneTime : oneTime is not null, put.Disabled ?? known?.Disabled ?? false, hash is null ? known!.PasswordBy : by.Principal));
                RequireAdmins(people, next);
                return next;
            }, $"set user {name}", by, cancellationToken);
        if (hash is not null) throttle.Forget(name); // Nobody guessed at the new one yet.
        await sessions.EndAllAsync(name, by, cancellationToken);
        return oneTime;
    }

    /// <summary>Removes a person, their second factor and their sessions. A link to an SSO user stays, so that a new account of this name is no second person.</summary>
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
                var next = people with { People = people.People.RemoveAll(person => person.Name == name), SignIn = people.SignIn.WithFactor(name, null) };
                RequireAdmins(people, next);
                return next;
            }, $"removed user {name}", by, cancellationToken);
        if (factor is not null) await secrets.DeleteAsync(SignInSecrets.NameOfSeed(factor.Id), cancellationToken);
        await sessions.EndAllAsync(name, by, cancellationToken);
    }

    /// <summary>Makes a token.</summary>
    /// <returns>The token, and its text, which is shown this once.</returns>
    /// <exception cref="HoldfastException">Code <c>token.invalid</c>.</exception>
    public async Task<(TokenRecord Token, string Text)> MakeTokenAsync(TokenAsked asked, Person by, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (!EntityName.IsValid(asked.Name)) throw new HoldfastException(ErrorKind.Invalid, "token.invalid", $"name: '{asked.Name}' is not a valid name.", "Use lower-case letters, digits and hyphens.");
        if (asked.Level is AccessLevel.None || asked.Level > by.Level) throw new HoldfastException(ErrorKind.Invalid, "token.invalid", "level: cannot be none or higher than your own.", "Choose viewer, operator or admin, up to your own.");
        var expires = TokenExpiry.Of(asked.Expires, settings().Sessions.LongestTokenDays, People.SignIn.FindSsoUser(by.Principal), now);
        var areas = TokenAreas.Of(asked.Areas, by);
        var text = "hf_" + Secrets.Make();
        var token = new TokenRecord(Guid.NewGuid().ToString("N")[..12], asked.Name, asked.Level, TokenRecord.HashOf(Secrets.HashOf(text), areas), expires, by.Principal) { Areas = areas, Created = now };
        await store.ChangeAsync(
            people => people.Tokens.RemoveAll(other => other.Expires <= now && !AgentClock.IsInDoubt(time)) is var valid && valid.Length >= MostTokens ? throw new HoldfastException(ErrorKind.Conflict, "token.too-many", $"The limit of {MostTokens} tokens is reached.", "Revoke unused tokens.")
                : people with { Tokens = valid.Add(token) },
            $"created token {asked.Name} ({string.Join(", ", (string[])[asked.Level.ToString().ToLowerInvariant(), .. areas])})", by, cancellationToken);
        return (token, text);
    }

    /// <summary>Takes a token back.</summary>
    /// <exception cref="HoldfastException">Code <c>token.not-found</c>.</exception>
    public Task RemoveTokenAsync(string id, Person by, CancellationToken cancellationToken) => store.ChangeAsync(
        people => people.Tokens.Any(token => token.Id == id) ? people with { Tokens = people.Tokens.RemoveAll(token => token.Id == id) }
            : throw new HoldfastException(ErrorKind.NotFound, "token.not-found", $"Token {id} does not exist.", "List tokens with GET /api/v1/tokens."),
        $"revoked token {id} ({People.Tokens.FirstOrDefault(token => token.Id == id)?.Name})", by, cancellationToken);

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
