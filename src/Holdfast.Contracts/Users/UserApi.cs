using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Users;

/// <summary>The operations on sessions, users and API tokens.</summary>
public static class UserApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.Rest);

    public static Contract<SignIn, SessionInfo> SignIn =>
        new(Group, "POST /session", SignsIn, [], "Signs in and sets a session cookie.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<SessionInfo> GetSession => new(Group, "/session", "Returns the current session.");

    public static Contract<Done> SignOut => new(Group, "DELETE /session", ChangesOwnAccount, [], "Signs out.");

    public static Contract<IReadOnlyList<PersonInfo>> List =>
        new(Group, "/people", "Lists users.", Reveals) { RestAlias = "/users" };

    public static Contract<PersonPut, PersonDone> Put =>
        new(Group, "PUT /people/{name}", Configures, [PersonAdmin], "Creates or updates a user.")
        {
            RestAlias = "/users/{name}",
            Areas = ApiArea.Unlimited(ApiArea.People),
            ReadOnlyFieldsOf = typeof(PersonInfo),
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /people/{name}", Deletes, [PersonDelete], "Deletes a user and revokes their API tokens.")
        {
            RestAlias = "/users/{name}",
        };

    public static Contract<IReadOnlyList<TokenInfo>> ListTokens => new(Group, "/tokens", "Lists API tokens.", Reveals);

    public static Contract<TokenAsked, TokenMade> CreateToken =>
        new(Group, "POST /tokens", Configures | Reveals, [], "Creates an API token. The secret is returned only once.")
        {
            ReadOnlyFieldsOf = typeof(TokenInfo),
        };

    public static Contract<TokenTransfer, Done> TransferToken =>
        new(Group, "POST /tokens/{id}/transfer", Configures, [], "Gives an API token to another owner.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    public static Contract<Done> RevokeToken =>
        new(Group, "DELETE /tokens/{id}", Configures, [], "Revokes an API token.");
}
