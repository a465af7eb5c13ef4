using System.Buffers.Text;
using System.Security.Claims;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Contracts.Users;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Holdfast.Management.People.Sso;

/// <summary>What the provider states about a user.</summary>
internal sealed record SsoClaims(string Subject, string? Name, IReadOnlyList<string> Groups)
{
    /// <summary>Gets everything that arrived, to explain a refusal.</summary>
    public ClaimSet Received { get; init; } = new([]);
}

/// <summary>
/// The authorization code flow with PKCE, run by ASP.NET Core's handler. The handler is created per request and not
/// registered as middleware, because the settings change at run time and sessions are Holdfast's own.
/// </summary>
internal sealed class OidcFlow(SsoProvider provider, ILoggerFactory loggers)
{
    private const string Scheme = "sso";
    private static readonly string[] NameClaims = ["preferred_username", "email", "name"];

    // It protects only sign-ins in progress, which start again after a failover.
    private readonly Lazy<IDataProtectionProvider> _protection = new(() => new EphemeralDataProtectionProvider());

    /// <summary>Redirects the browser to the provider.</summary>
    public async Task StartAsync(HttpContext http, SsoSettings sso, string returnPath)
    {
        var options = await OptionsAsync(sso, http.RequestAborted);
        options.Events.OnRedirectToIdentityProvider = context =>
        {
            // The request's own scheme and host are those of the proxy's connection.
            context.ProtocolMessage.RedirectUri = SsoRules.RedirectUriOf(sso);
            return Task.CompletedTask;
        };
        var handler = await HandlerAsync(http, options);
        await handler.ChallengeAsync(new AuthenticationProperties { RedirectUri = returnPath });
    }

    /// <summary>Redeems the code of a callback and validates the ID token.</summary>
    /// <exception cref="HoldfastException">Codes <c>sso.unavailable</c>, <c>sso.failed</c>.</exception>
    public async Task<(SsoClaims Claims, string ReturnPath)> FinishAsync(
        HttpContext http,
        SsoSettings sso,
        string secret
    )
    {
        var options = await OptionsAsync(sso, http.RequestAborted);
        options.ClientSecret = secret;
        (SsoClaims, string)? result = null;
        List<JsonElement> documents = [];
        var failure = "The request is not a response of the provider.";
        options.Events.OnTokenValidated = context =>
        {
            // The handler accepts an unsigned token from the token endpoint.
            var token = new JsonWebToken(context.TokenEndpointResponse?.IdToken);
            if (string.IsNullOrEmpty(token.EncodedSignature))
                context.Fail("The ID token is not signed.");
            documents.Add(JsonElement.Parse(Base64Url.DecodeFromChars(token.EncodedPayload)));
            options.GetClaimsFromUserInfoEndpoint = new ClaimSet(documents).ValuesOf(sso.GroupsClaim).Count == 0;
            return Task.CompletedTask;
        };
        options.Events.OnUserInformationReceived = context =>
        {
            // The handler compares its subject with the token's before it issues the ticket.
            documents.Add(context.User.RootElement.Clone());
            return Task.CompletedTask;
        };
        options.Events.OnTicketReceived = context =>
        {
            result = (ClaimsOf(context.Principal!, new ClaimSet(documents), sso.GroupsClaim), context.ReturnUri ?? "/");
            context.HandleResponse();
            return Task.CompletedTask;
        };
        options.Events.OnRemoteFailure = context =>
        {
            failure = context.Failure?.Message ?? failure;
            context.HandleResponse();
            return Task.CompletedTask;
        };

        var handler = await HandlerAsync(http, options);
        await handler.HandleRequestAsync();
        return result
            ?? throw new HoldfastException(
                ErrorKind.Unauthenticated,
                "sso.failed",
                $"Single sign-on failed: {failure}"
            );
    }

    private async Task<OpenIdConnectOptions> OptionsAsync(SsoSettings sso, CancellationToken cancellationToken)
    {
        var options = new OpenIdConnectOptions
        {
            Configuration = await provider.DiscoverAsync(sso.Issuer, cancellationToken),
            Backchannel = provider.Http,
            DataProtectionProvider = _protection.Value,
            ClientId = sso.ClientId,
            CallbackPath = SsoRules.CallbackPath,
            ResponseType = OpenIdConnectResponseType.Code,
            ResponseMode = OpenIdConnectResponseMode.Query,
            UsePkce = true,
            PushedAuthorizationBehavior = PushedAuthorizationBehavior.Disable,
            MapInboundClaims = false,
            DisableTelemetry = true,
            TokenValidationParameters = { ClockSkew = TimeSpan.FromMinutes(2) },
        };
        options.Scope.Clear();
        foreach (var scope in (sso.Scopes ?? []).Prepend("openid"))
            options.Scope.Add(scope);
        foreach (var claim in NameClaims)
            options.ClaimActions.MapJsonKey(claim, claim);

        // The return is a GET from another site, which carries Lax cookies. The default, None, needs HTTPS.
        var isHttps = sso.ConsoleUrl.StartsWith("https:", StringComparison.Ordinal);
        foreach (var cookie in (CookieBuilder[])[options.CorrelationCookie, options.NonceCookie])
        {
            cookie.SameSite = SameSiteMode.Lax;
            cookie.SecurePolicy = isHttps ? CookieSecurePolicy.Always : CookieSecurePolicy.None;
        }

        new OpenIdConnectPostConfigureOptions(_protection.Value).PostConfigure(Scheme, options);
        return options;
    }

    private async Task<OpenIdConnectHandler> HandlerAsync(HttpContext http, OpenIdConnectOptions options)
    {
        var handler = new OpenIdConnectHandler(
            new FixedOptions(options),
            loggers,
            HtmlEncoder.Default,
            UrlEncoder.Default
        );
        await handler.InitializeAsync(new AuthenticationScheme(Scheme, null, typeof(OpenIdConnectHandler)), http);
        return handler;
    }

    private static SsoClaims ClaimsOf(ClaimsPrincipal user, ClaimSet received, string groupsClaim)
    {
        return new(
            Values("sub").FirstOrDefault() ?? "",
            NameClaims.SelectMany(Values).FirstOrDefault(),
            received.ValuesOf(groupsClaim)
        )
        {
            Received = received,
        };

        // FindAll would ignore the case of the name.
        IEnumerable<string> Values(string name) =>
            user.Claims.Where(claim => claim.Type == name && claim.Value.Length > 0).Select(claim => claim.Value);
    }

    private sealed class FixedOptions(OpenIdConnectOptions options) : IOptionsMonitor<OpenIdConnectOptions>
    {
        public OpenIdConnectOptions CurrentValue => options;

        public OpenIdConnectOptions Get(string? name) => options;

        public IDisposable? OnChange(Action<OpenIdConnectOptions, string?> listener) => null;
    }
}
