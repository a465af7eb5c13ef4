using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Contracts.Fleet;

namespace Holdfast.Workers.FleetClient;

/// <summary>A machine's requests to the fleet server, whose CA is pinned.</summary>
internal sealed class FleetConnection : IDisposable
{
    private const int LargestResponse = 4 << 20;

    private readonly string _url;
    private readonly HttpClient _http;
    private SslPolicyErrors _certificateErrors;

    private FleetConnection(string url, SslClientAuthenticationOptions tls)
    {
        _url = url;
        tls.RemoteCertificateValidationCallback ??= (_, _, _, errors) =>
            (_certificateErrors = errors) == SslPolicyErrors.None;
        _http = new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                SslOptions = tls,
            }
        )
        {
            Timeout = TimeSpan.FromMinutes(2),
            MaxResponseContentBufferSize = LargestResponse,
        };
    }

    /// <param name="authorities">The only CAs to trust, as PEM.</param>
    /// <param name="login">NAME:CREDENTIAL; null before the enrollment.</param>
    public static FleetConnection Open(string url, string authorities, string? login)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(Certificates(authorities));
        var connection = new FleetConnection(url, new() { CertificateChainPolicy = policy });
        if (login is not null)
        {
            var encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes(login));
            connection._http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", encoded);
        }

        return connection;
    }

    /// <summary>Fetches the CA that a token names, as PEM.</summary>
    /// <exception cref="HoldfastException"><c>fleet.untrusted</c>, <c>fleet.unreachable</c>.</exception>
    public static async Task<string> FetchAuthorityAsync(
        FleetEnrollmentToken token,
        CancellationToken cancellationToken
    )
    {
#pragma warning disable CA5359 // This request carries no secret, and the fingerprint authenticates its response.
        using var unverified = new FleetConnection(
            token.Url,
            new() { RemoteCertificateValidationCallback = (_, _, _, _) => true }
        );
#pragma warning restore CA5359
        var pinned = Certificates(await unverified.SendAsync("/v1/ca", null, cancellationToken))
            .FirstOrDefault(ca => Convert.ToHexStringLower(SHA256.HashData(ca.RawData)) == token.AuthoritySha256);
        return pinned is not null
            ? pinned.ExportCertificatePem() + "\n"
            : throw new HoldfastException(
                ErrorKind.Forbidden,
                "fleet.untrusted",
                $"{token.Url} does not have the CA that the token names.",
                "Check that this address reaches the fleet server, and create another token."
            );
    }

    /// <summary>Sends a POST, or without a body a GET, and returns the response.</summary>
    /// <exception cref="HoldfastException"><c>fleet.unreachable</c>, or the server's refusal.</exception>
    public async Task<string> SendAsync(string path, string? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, _url + path);
        request.Content = body is null ? null : new StringContent(body);
        _certificateErrors = SslPolicyErrors.None;
        try
        {
            using var response = await _http.SendAsync(request, cancellationToken);
            var text = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            return response.IsSuccessStatusCode ? text : throw Refusal(response.StatusCode, new(text));
        }
        catch (Exception error)
            when (error is HttpRequestException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            var (cause, hint) = Explain(error);
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "fleet.unreachable",
                $"No trusted connection to the fleet server {_url}: {cause}",
                hint,
                error
            );
        }
    }

    public void Dispose() => _http.Dispose();

    private static X509Certificate2Collection Certificates(string pem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            // Nothing is trusted, and the connection reports that.
        }

        return certificates;
    }

    private (string Cause, string? Hint) Explain(Exception error) =>
        (_certificateErrors, IsEnrolled: _http.DefaultRequestHeaders.Authorization is not null) switch
        {
            (SslPolicyErrors.None, _) => (error.GetBaseException().Message, null),
            (SslPolicyErrors.RemoteCertificateNameMismatch, var isEnrolled) => (
                "its certificate is for other host names.",
                isEnrolled ? "Point this machine to the server's present URL: holdfast fleet set-url URL" : null
            ),
            (_, var isEnrolled) => (
                "its certificate has expired, is not valid yet, or is not from a CA that this machine trusts.",
                "Check this machine's clock, and that no proxy terminates TLS."
                    + (
                        isEnrolled
                            ? " If the machine was rolled back to before the CA was replaced, "
                                + "run 'holdfast fleet leave' here, and enroll it with the token from "
                                + "'holdfast fleet add NAME --replace'. Its backups stay."
                            : ""
                    )
            ),
        };

    private HoldfastException Refusal(HttpStatusCode status, KeyValueLines answer) =>
        new(
            (int)status switch
            {
                400 or 413 => ErrorKind.Invalid,
                401 or 403 => ErrorKind.Forbidden,
                404 => ErrorKind.NotFound,
                409 => ErrorKind.Conflict,
                _ => ErrorKind.Unavailable,
            },
            answer["code"] ?? "fleet.refused",
            $"The fleet server {_url} answered {(int)status}: {answer["message"] ?? status.ToString()}"
        );
}
