using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Approvals.DestructiveActs;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Users;

/// <summary>The operations of single sign-on with OpenID Connect.</summary>
public static class SsoApi
{
    private static readonly ApiGroup Group = new(ApiArea.People, ApiServers.Rest);

    public static Contract<SignInOptions> GetOptions =>
        new(Group, "/session/options", "Returns where single sign-on starts, if it is configured.", SignsIn);

    public static Contract<Stream> Start =>
        new(Group, "/sso/start", "Redirects a browser to the identity provider.", SignsIn)
        {
            Query = [("return", "The console page to open after the sign-in, such as /jobs.")],
            ResponseMediaType = "text/html",
        };

    public static Contract<Stream> Callback =>
        new(Group, "/sso/callback", "The redirect URI. Sets a session cookie and redirects to the console.", SignsIn)
        {
            ResponseMediaType = "text/html",
        };

    public static Contract<SsoStatus> Get =>
        new(Group, "/sso", "Returns the single sign-on settings, users and links.", Reveals);

    public static Contract<SsoSettings, Done> Put =>
        new(Group, "PUT /sso", Configures, [PersonAdmin], "Configures single sign-on. Save the client secret first.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    // Separate from Put, because a request that waits for approval is stored and shown unencrypted.
    public static Contract<SsoClientSecret, Done> PutSecret =>
        new(Group, "PUT /sso/secret", Configures, [], "Seals the secret of a client. It is never returned.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
            HidesBody = true,
        };

    public static Contract<Done> Delete =>
        new(Group, "DELETE /sso", Deletes, [PersonDelete], "Turns single sign-on off, and revokes its users' access.");

    public static Contract<Done> RevokeUser =>
        new(Group, "DELETE /sso/users/{id}", Deletes, [PersonDelete], "Revokes an SSO user's sessions and API tokens.");

    public static Contract<SsoLinkRequest, Done> Link =>
        new(
            Group,
            "PUT /sso/links/{name}",
            Configures,
            [PersonAdmin],
            "Links a local user to a subject of the provider."
        )
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };

    // It turns one person into two, who could approve each other's requests.
    public static Contract<Done> Unlink =>
        new(Group, "DELETE /sso/links/{name}", Configures, [PersonAdmin], "Removes the link of a local user.")
        {
            Areas = ApiArea.Unlimited(ApiArea.People),
        };
}
