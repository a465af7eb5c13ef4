using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Holdfast.Management.People.Sso;

/// <summary>
/// The connection to the identity provider. Its metadata and keys are read for each sign-in, so a new key works at
/// once and a withdrawn one never does. Concurrent callers share one request.
/// </summary>
internal sealed class SsoProvider : IDisposable
{
    private readonly Lock _gate = new();
    private (string Issuer, Task<OpenIdConnectConfiguration> Task)? _reading;

    public HttpClient Http { get; } =
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                PooledConnectionLifetime = TimeSpan.FromMinutes(1),
            }
        )
        {
            Timeout = TimeSpan.FromSeconds(10),
            MaxResponseContentBufferSize = 1 << 20,
        };

    /// <exception cref="HoldfastException">Code <c>sso.unavailable</c>.</exception>
    public Task<OpenIdConnectConfiguration> DiscoverAsync(string issuer, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_reading is not { Task.IsCompleted: false } reading || reading.Issuer != issuer)
                _reading = reading = (issuer, ReadAsync(issuer));
            return reading.Task.WaitAsync(cancellationToken);
        }
    }

    public void Dispose() => Http.Dispose();

    private async Task<OpenIdConnectConfiguration> ReadAsync(string issuer)
    {
        OpenIdConnectConfiguration found;
        try
        {
            found = await OpenIdConnectConfigurationRetriever.GetAsync(
                issuer.TrimEnd('/') + "/.well-known/openid-configuration",
                new HttpDocumentRetriever(Http) { RequireHttps = !new Uri(issuer).IsLoopback },
                CancellationToken.None
            );
        }
        catch (Exception error) // The library reports network and format errors with many types.
        {
            throw Unavailable(issuer, error.GetBaseException().Message);
        }

        if (found.Issuer != issuer)
            throw Unavailable(issuer, $"it calls itself '{found.Issuer}'");
        string?[] endpoints = [found.AuthorizationEndpoint, found.TokenEndpoint, found.JwksUri];
        if (!endpoints.Append(found.UserInfoEndpoint ?? issuer).All(SsoValidator.IsProtected))
            throw Unavailable(issuer, "one of its endpoints is missing or does not use HTTPS");
        return found;
    }

    private static HoldfastException Unavailable(string issuer, string reason) =>
        new(
            ErrorKind.Conflict,
            "sso.unavailable",
            $"The identity provider {issuer} cannot be used: {SsoRules.OneLine(reason, 300).TrimEnd('.')}.",
            "Check the issuer, and that every node can reach it and trusts its certificate."
        );
}
