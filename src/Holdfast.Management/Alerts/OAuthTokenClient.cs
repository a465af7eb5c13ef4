using System.Text.Json;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>The client credentials grant (RFC 6749, section 4.4). Mail is rare, so tokens are not cached.</summary>
internal static class OAuthTokenClient
{
    private const int MaxResponseBytes = 256 << 10;

    /// <exception cref="AlertDeliveryException">The provider issued no token.</exception>
    public static async Task<string> RequestAsync(MailOAuth client, string secret, CancellationToken cancellationToken)
    {
        var url = new Uri(client.TokenUrl);
        var fields = new Dictionary<string, string>
        {
            ["grant_type"] = "client_credentials",
            ["client_id"] = client.ClientId,
            ["client_secret"] = secret,
        };
        if (client.Scope is { } scope)
            fields["scope"] = scope;

        // A redirect would take the client secret to another server.
        using var http = new HttpClient(
            new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback }
        );
        http.MaxResponseContentBufferSize = MaxResponseBytes;
        using var form = new FormUrlEncodedContent(fields);
        try
        {
            using var response = await http.PostAsync(url, form, cancellationToken);
            if (!response.IsSuccessStatusCode)
                throw Failure(await ReceiverError.DescribeAsync(response, url, secret, cancellationToken));
            var body = JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            return
                body.ValueKind == JsonValueKind.Object
                && body.TryGetProperty("access_token", out var token)
                && token.ValueKind == JsonValueKind.String
                ? token.GetString()!
                : throw Failure($"the response of {url.Host} has no access_token");
        }
        catch (JsonException error)
        {
            throw Failure($"the response of {url.Host} is not JSON", error);
        }
        catch (HttpRequestException error)
        {
            throw Failure($"{url.Host}: {error.GetBaseException().Message.TrimEnd('.')}", error);
        }
    }

    private static AlertDeliveryException Failure(string reason, Exception? inner = null) =>
        new($"no OAuth token: {reason}", permanent: false, inner);
}
