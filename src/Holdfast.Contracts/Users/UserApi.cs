using Holdfast.Contracts.Nodes;
using static Holdfast.Cluster.Access.AccessLevel;
using static Holdfast.Contracts.Approvals.DestructiveActs;

namespace Holdfast.Contracts.Users;

/// <summary>The operations on sessions, users and API tokens.</summary>
public static class UserApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.Rest);

    public static Contract<SignIn, SessionInfo> SignIn =>
        new(Group, "POST /session", None, [], "Signs in and sets a session cookie.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<SessionInfo> GetSession => new(Group, "/session", "Returns the current session.");

    public static Contract<Done> SignOut => new(Group, "DELETE /session", Viewer, [], "Signs out.");

    public static Contract<IReadOnlyList<PersonInfo>> List =>
        new(Group, "/people", "Lists users.", Admin) { RestAlias = "/users" };

    public static Contract<PersonPut, PersonDone> Put =>
        new(Group, "PUT /people/{name}", Admin, [PersonAdmin], "Creates or updates a user.")
        {
            RestAlias = "/users/{name}",
            Areas = ApiArea.Unlimited(ApiArea.People),
            ReadOnlyFieldsOf = typeof(PersonInfo),
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /people/{name}", Admin, [PersonDelete], "Deletes a user.") { RestAlias = "/users/{name}" };

    public static Contract<IReadOnlyList<TokenInfo>> ListTokens => new(Group, "/tokens", "Lists API tokens.", Admin);

    public static Contract<TokenAsked, TokenMade> CreateToken =>
        new(Group, "POST /tokens", Admin, [], "Creates an API token. The secret is returned only once.")
        {
            ReadOnlyFieldsOf = typeof(TokenInfo),
        };

    public static Contract<Done> RevokeToken => new(Group, "DELETE /tokens/{id}", Admin, [], "Revokes an API token.");
}
