using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Agent.Resources;
using Holdfast.Cluster.Access;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Users;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Upgrades;

/// <summary>Finds the open servers and API tokens that need a decision before format 6.</summary>
internal sealed class AccessUpgrade(IClusterStore store, TimeProvider time)
{
    private const string PeopleKey = RegistryKeys.Management + "people";

    /// <summary>Returns a sentence, with the next step, for each thing that stops <c>--finish</c>.</summary>
    public async Task<List<string>> FindBlockersAsync(
        ClusterView view,
        IReadOnlyCollection<string> keepOpen,
        CancellationToken cancellationToken
    )
    {
        if (view.Settings is not { Format: < ServerAccess.SinceFormat })
            return [];
        var stored = (await store.ReadAsync(PeopleKey, cancellationToken)).Records;
        var people = stored.TryGetValue(PeopleKey, out var record)
            ? JsonSerializer.Deserialize(record.Value.Span, StoredPeopleJson.Default.StoredPeople)!
            : new([], []);
        return
        [
            .. from role in OpenRoles(view).Select(role => role.Value)
            where !keepOpen.Contains(role.Name.Value)
            from server in ServerAccess.DescribeOpen([role])
            select $"{server} Give it credentials, or add --keep-open {role.Name}.",
            .. DescribeTokens(people, view.Access, time.GetUtcNow()),
        ];
    }

    /// <summary>Returns the open roles with the key that says so.</summary>
    /// <exception cref="HoldfastException">Codes <c>upgrade.access-undecided</c>, <c>role.not-found</c>.</exception>
    public async Task<IReadOnlyList<Versioned<RoleSpec>>> PrepareAsync(
        ClusterView view,
        IReadOnlyCollection<string> keepOpen,
        CancellationToken cancellationToken
    )
    {
        if (keepOpen.Except(view.Roles.Keys.Select(role => role.Value)).FirstOrDefault() is { } unknown)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "role.not-found",
                $"--keep-open names {unknown}, but there is no such role.",
                "See 'holdfast cluster upgrade --check'."
            );
        if (await FindBlockersAsync(view, keepOpen, cancellationToken) is [_, ..] blockers)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "upgrade.access-undecided",
                $"The upgrade cannot be finished yet. {string.Join(' ', blockers)}",
                "Then run 'holdfast cluster upgrade --finish' again."
            );
        return
        [
            .. from role in OpenRoles(view)
            where keepOpen.Contains(role.Value.Name.Value)
            select new Versioned<RoleSpec>(ServerAccess.KeepOpen(role.Value), role.Revision),
        ];
    }

    /// <summary>An SSO user's token has always followed its owner, so it loses nothing.</summary>
    internal static IEnumerable<string> DescribeTokens(StoredPeople people, AccessRecord grants, DateTimeOffset now) =>
        from token in people.Tokens
        where token.Expires > now && !token.FollowsOwner && !TokenCreators.HasFullAccess(token.By)
        where !token.By.StartsWith("sso:", StringComparison.Ordinal)
        let limit = TokenCreators.DependsOnGrant(token.By)
            ? TokenCreators.GrantedLevelOf(token.By, grants)
            : people.People.FirstOrDefault(user => user.Name == token.By && !user.Disabled)?.Level ?? AccessLevel.None
        where limit < token.Level
        select $"API token {token.Name} has {Phrases.Word(token.Level)} access, which its owner {token.By} lacks. "
            + $"Run 'holdfast token transfer {token.Id}' or 'holdfast token revoke {token.Id}'.";

    private static IEnumerable<Versioned<RoleSpec>> OpenRoles(ClusterView view) =>
        view.Roles.Values.Where(role =>
            !role.Value.Deleting && role.Value.Resources.Any(ServerAccess.IsOpenByOmission)
        );
}

/// <summary>What the upgrade reads of the management service's document, which need not be running.</summary>
internal sealed record StoredPeople(IReadOnlyList<StoredUser> People, IReadOnlyList<StoredToken> Tokens);

internal sealed record StoredUser(string Name, AccessLevel Level, bool Disabled);

internal sealed record StoredToken(
    string Id,
    string Name,
    AccessLevel Level,
    DateTimeOffset Expires,
    string By,
    bool FollowsOwner
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(StoredPeople))]
internal sealed partial class StoredPeopleJson : JsonSerializerContext;
