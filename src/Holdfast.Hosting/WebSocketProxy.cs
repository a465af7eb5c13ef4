using System.Net;
using Holdfast.Contracts.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Holdfast.Hosting;

/// <summary>Passes a WebSocket on, without reading its frames. Browsers open one over HTTP/2 too (RFC 8441).</summary>
public static class WebSocketProxy
{
    private const string Protocol = WebSocketHandshake.Protocol;

    private static readonly string[] RequestHeaders =
    [
        HeaderNames.SecWebSocketKey,
        HeaderNames.SecWebSocketVersion,
        HeaderNames.SecWebSocketProtocol,
    ];

    public static bool IsRequested(HttpContext http) =>
        http.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true, Protocol: Protocol }
        || (
            HttpMethods.IsGet(http.Request.Method)
            && http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            && Protocol.Equals(http.Request.Headers.Upgrade, StringComparison.OrdinalIgnoreCase)
        );

    /// <summary>Makes a request the HTTP/1.1 handshake for a client's WebSocket.</summary>
    public static void ForwardHandshake(HttpContext http, HttpRequestMessage request)
    {
        foreach (var name in RequestHeaders.Where(name => !request.Headers.NonValidated.Contains(name)))
        {
            if (http.Request.Headers.TryGetValue(name, out var values))
                request.Headers.TryAddWithoutValidation(name, values.ToString());
        }

        WebSocketHandshake.AddTo(request);
    }

    /// <summary>Relays an accepted WebSocket until either side ends. Returns false for any other answer.</summary>
    public static async Task<bool> TryRelayAsync(HttpContext http, HttpResponseMessage answer)
    {
        if (answer.StatusCode != HttpStatusCode.SwitchingProtocols)
            return false;

        await using var server = await answer.Content.ReadAsStreamAsync(http.RequestAborted);
        await StreamRelay.RunAsync(await AcceptAsync(http, answer), server, http.RequestAborted);
        return true;
    }

    private static async Task<Stream> AcceptAsync(HttpContext http, HttpResponseMessage answer)
    {
        Copy(HeaderNames.SecWebSocketProtocol);
        if (http.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } connect)
            return await connect.AcceptAsync();

        Copy(HeaderNames.Upgrade);
        Copy(HeaderNames.SecWebSocketAccept);
        return await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();

        void Copy(string name)
        {
            if (answer.Headers.NonValidated.TryGetValues(name, out var values))
                http.Response.Headers[name] = values.ToString();
        }
    }
}
