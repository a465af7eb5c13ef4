using Holdfast.Cluster.Access;
using Holdfast.Contracts.Users;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.People.Sso;

/// <summary>Turns a sign-in at the provider into a session.</summary>
internal sealed partial class SsoSignIn(
    PeopleStore store,
    SessionStore sessions,
    SignInSecrets secrets,
    OidcFlow flow,
    AuditClient audit,
    TimeProvider time,
    ILogger<SsoSignIn> logger
)
{
    private const int LongestReason = 1500;

    public SsoFailure? LastFailure { get; private set; }

    public Task StartAsync(HttpContext http) =>
        NavigateAsync(http, address: null, sso =>
            flow.StartAsync(http, sso, SsoRules.ReturnPathOf(http.Request.Query["return"]))
        );

    public Task FinishAsync(HttpContext http, string address) => NavigateAsync(http, address, async sso =>
        {
            var clientSecret = await secrets.FindAsync(SignInSecrets.NameOfClient(sso), http.RequestAborted)
                ?? throw SsoAdministration.SecretNeeded(sso);
            var (claims, returnPath) = await flow.FinishAsync(http, sso, clientSecret);
            var (session, secret) = await AdmitAsync(sso, claims, address, http.RequestAborted);

            // The browser withholds this Strict cookie from the redirect, but the console's page is static. Its
            // API calls are same-site.
            ApiRoutes.SetSessionCookie(http, secret, session.Expires);
            http.Response.Redirect(returnPath);
        });

    /// <summary>A failure returns to the sign-in page with its code. Only administrators see the reason.</summary>
    /// <param name="address">Where a sign-in comes from; null before the provider was asked.</param>
    private async Task NavigateAsync(HttpContext http, string? address, Func<SsoSettings, Task> step)
    {
        try
        {
            await step(SsoAdministration.RequireConfigured(store.Current));
        }
        catch (HoldfastException error)
        {
            LastFailure = new(time.GetUtcNow(), SsoRules.OneLine(error.Message, LongestReason));
            LogFailed(logger, LastFailure.Reason);
            if (address is not null)
                await audit.RecordRefusalAsync(new("an SSO user", address, "sign-in"), error);
            http.Response.Redirect("/?sso-error=" + Uri.EscapeDataString(error.Code));
        }
    }

    private async Task<(SessionRecord, string)> AdmitAsync(
        SsoSettings sso,
        SsoClaims claims,
        string address,
        CancellationToken cancellationToken
    )
    {
        var user = SsoRules.UserOf(sso, claims, time.GetUtcNow());

        // The groups are unknown, not empty, so the user keeps their sessions and tokens.
        if (claims.Received.HasOverage(sso.GroupsClaim))
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "sso.groups-overage",
                $"The provider omitted the groups of {user.Name}, as Entra ID does above 200 groups (overage). "
                    + "Make it send only the groups that are assigned to the application, or use app roles."
            );
        var level = Identities.LevelOf(SsoRules.WithUser(store.Current, user), user.Id);
        var self = new Person(Identities.AuditNameOf(user), level, address);
        if (level == AccessLevel.None)
        {
            var reason = user.Groups.IsEmpty
                ? $"none of the {claims.Groups.Count} groups in claim '{sso.GroupsClaim}' is mapped"
                : "the linked local user is disabled";
            await RevokeAsync(user.Id, reason, self, cancellationToken);
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "sso.no-access",
                $"{user.Name} (subject {user.Subject}) has no access: {reason}. {SsoRules.Describe(claims)}"
            );
        }

        await store.ChangeAsync(
            people =>
                people.SignIn.Sso?.Issuer == sso.Issuer
                    ? SsoRules.WithUser(people, user)
                    : throw new HoldfastException(
                        ErrorKind.Conflict,
                        "sso.changed",
                        "The issuer changed during the sign-in."
                    ),
            what: null,
            self,
            cancellationToken
        );
        var what = $"signed in as {level.ToString().ToLowerInvariant()} through {sso.Issuer}, subject {user.Subject}";
        return await sessions.OpenAsync(user.Id, factor: null, what, self, cancellationToken);
    }

    private async Task RevokeAsync(string id, string reason, Person self, CancellationToken cancellationToken)
    {
        if (store.Current.SignIn.FindSsoUser(id) is null)
            return;
        await store.ChangeAsync(
            people => SsoRules.WithoutUsers(people, [id]),
            $"lost access: {reason}",
            self,
            cancellationToken
        );
        await sessions.EndAllAsync(id, self, cancellationToken);
    }

    [LoggerMessage(6802, LogLevel.Warning, "A single sign-on was refused. {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
