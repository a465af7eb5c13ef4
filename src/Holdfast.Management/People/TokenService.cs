using Holdfast.Cluster.Access;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Settings;
using Holdfast.Contracts.Users;
using Holdfast.Management.Link;
using Holdfast.Management.Recoveries;

namespace Holdfast.Management.People;

/// <summary>Creates, checks, transfers and revokes API tokens. A token has no more access than its owner.</summary>
internal sealed class TokenService(
    AgentLink agent,
    PeopleStore store,
    TokenUsage usage,
    Func<ManagementSettings> settings,
    FormatGuard format,
    TimeProvider time
)
{
    private const int MostTokens = 200;

    public async Task<IReadOnlyList<TokenInfo>> ListAsync(CancellationToken cancellationToken)
    {
        List<TokenInfo> tokens = [];
        foreach (var token in store.Current.Tokens.OrderBy(token => token.Name, StringComparer.Ordinal))
            tokens.Add(Describe(token, await LevelOfAsync(token, cancellationToken)));
        return tokens;
    }

    /// <summary>Who a token's text belongs to; null when to nobody. Counts as a use of the token.</summary>
    public async Task<Person?> FindAsync(string text, string address, CancellationToken cancellationToken)
    {
        var (hash, now) = (Secrets.HashOf(text), time.GetUtcNow());
        if (store.Current.Tokens.FirstOrDefault(one => one.Has(hash) && one.Expires > now) is not { } token)
            return null;
        var person = Identities.OfToken(store.Current, token, await LevelOfAsync(token, cancellationToken), address);
        if (person is not null)
            usage.Record(token.Id, now);
        return person;
    }

    /// <exception cref="HoldfastException">Codes <c>token.invalid</c>, <c>token.too-many</c>.</exception>
    public async Task<TokenMade> CreateAsync(TokenAsked asked, Person by, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (!EntityName.IsValid(asked.Name))
            throw Invalid($"name: '{asked.Name}' is not a valid name.", "Use lower-case letters, digits and hyphens.");
        if (asked.Level is AccessLevel.None || asked.Level > by.Level)
            throw Invalid(
                "level: cannot be none or higher than your own.",
                "Choose viewer, operator or admin, up to your own."
            );
        var ssoUser = store.Current.SignIn.FindSsoUser(by.Principal);
        var expires = TokenExpiry.Of(asked.Expires, settings().Sessions.LongestTokenDays, ssoUser, now);
        var areas = TokenAreas.Of(asked.Areas, by);
        var (id, text) = (Guid.NewGuid().ToString("N")[..12], "hf_" + Secrets.Make());
        var hash = TokenRecord.HashOf(Secrets.HashOf(text), areas);
        var token = await OwnedByAsync(
            new(id, asked.Name, asked.Level, hash, expires, by.Principal) { Areas = areas, Created = now },
            by.Principal,
            cancellationToken
        );
        await store.ChangeAsync(
            people =>
                people.Tokens.RemoveAll(other => other.Expires <= now && !AgentClock.IsInDoubt(time))
                    is { Length: < MostTokens } valid
                    ? people with
                    {
                        Tokens = valid.Add(token),
                    }
                    : throw new HoldfastException(
                        ErrorKind.Conflict,
                        "token.too-many",
                        $"The limit of {MostTokens} tokens is reached.",
                        "Revoke unused tokens."
                    ),
            $"created token {asked.Name} ({string.Join(", ", (string[])[Phrases.Word(asked.Level), .. areas])})",
            by,
            cancellationToken
        );
        return new(Describe(token, token.Level), text);
    }

    /// <param name="user">A local user; null for the caller.</param>
    /// <exception cref="HoldfastException">Codes <c>token.not-found</c>, <c>token.invalid</c>.</exception>
    public async Task<string> TransferAsync(string id, string? user, Person by, CancellationToken cancellationToken)
    {
        var (token, owner) = (Require(store.Current, id), user is null ? by.Principal : UserName.Normalize(user));
        if (user is not null && store.Current.Find(owner) is null)
            throw Invalid($"user: {owner} is not a local user.", "See 'holdfast user list'.");

        // Otherwise one administrator could request in another's name, and then approve the request.
        if (settings().SecondPerson.IsOn && !by.Is(owner) && !TokenCreators.HasFullAccess(by.Principal))
            throw Invalid(
                "user: while approvals are required, a token can only be taken over by its new owner.",
                $"Ask {owner} to take it over."
            );
        var next = await OwnedByAsync(token, owner, cancellationToken);
        if (store.Current.SignIn.FindSsoUser(owner) is { } ssoUser)
            _ = TokenExpiry.Of(token.Expires, settings().Sessions.LongestTokenDays, ssoUser, time.GetUtcNow());
        await store.ChangeAsync(
            people => people with { Tokens = people.Tokens.Replace(Require(people, id), next) },
            $"transferred token {id} ({token.Name}) from {token.By} to {owner}",
            by,
            cancellationToken
        );
        return $"Token {token.Name} now belongs to {owner}. Its secret is unchanged.";
    }

    /// <exception cref="HoldfastException">Code <c>token.not-found</c>.</exception>
    public Task RevokeAsync(string id, Person by, CancellationToken cancellationToken) =>
        store.ChangeAsync(
            people => people with { Tokens = people.Tokens.Remove(Require(people, id)) },
            $"revoked token {id} ({Require(store.Current, id).Name})",
            by,
            cancellationToken
        );

    private static TokenRecord Require(PeopleRecord people, string id) =>
        people.Tokens.FirstOrDefault(token => token.Id == id)
        ?? throw new HoldfastException(
            ErrorKind.NotFound,
            "token.not-found",
            $"Token {id} does not exist.",
            "List tokens with GET /api/v1/tokens."
        );

    private static HoldfastException Invalid(string message, string hint) =>
        new(ErrorKind.Invalid, "token.invalid", message, hint);

    private TokenInfo Describe(TokenRecord token, AccessLevel level) =>
        new(token.Id, token.Name, level, token.Expires, token.By, token.Areas, usage.LastUseOf(token.Id));

    private async Task<TokenRecord> OwnedByAsync(TokenRecord token, string owner, CancellationToken cancellationToken)
    {
        var grants = await GrantsForAsync(owner, cancellationToken);
        var certificate = TokenCreators.FindCertificate(owner, grants)?.Subject;
        var owned = token with { By = owner, FollowsOwner = true, Certificate = certificate };
        return Identities.OwnerLevelOf(store.Current, owned, grants) >= token.Level
            ? owned
            : throw Invalid(
                $"level: {owner} lacks the {Phrases.Word(token.Level)} access that token {token.Name} needs.",
                "Choose another owner. A Unix account needs that access on the node that runs the management service."
            );
    }

    private async Task<AccessLevel> LevelOfAsync(TokenRecord token, CancellationToken cancellationToken)
    {
        var limit = Identities.OwnerLevelOf(store.Current, token, await GrantsForAsync(token.By, cancellationToken));
        return
            limit >= token.Level
            || (
                Identities.PredatesOwnerLimit(token)
                && !await format.HasAsync(TokenCreators.SinceFormat, cancellationToken)
            )
            ? token.Level
            : limit;
    }

    // Read for each request, so that a revoked grant takes effect at once.
    private async Task<AccessRecord> GrantsForAsync(string owner, CancellationToken cancellationToken) =>
        !TokenCreators.DependsOnGrant(owner)
            ? AccessRecord.Empty
            : new()
            {
                Grants =
                [
                    .. from grant in await agent.CallAsync(AccessApi.List, cancellationToken)
                    select new AccessGrant(grant.Subject, grant.Level, grant.Label),
                ],
            };
}
