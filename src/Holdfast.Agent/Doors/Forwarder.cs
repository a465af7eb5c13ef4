using System.Net;
using Holdfast.Agent.Access;
using Holdfast.Agent.Local;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Tracing;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Doors;

/// <summary>What a node says of a request that it passes on.</summary>
/// <param name="Address">Where it came from.</param>
/// <param name="Caller">Who it is from, as <see cref="CallerText"/>; null when the service has to find out.</param>
/// <param name="Secure">Whether it came over TLS.</param>
internal sealed record Said(string Address, string? Caller, bool Secure = true);

/// <summary>Passes a request on to the management service and its answer back, both as they come, without keeping either.</summary>
internal sealed class Forwarder : IDisposable
{
    /// <summary>The path between nodes.</summary>
    public const string PeerPrefix = "/v1/peer/management";

    private static readonly TimeSpan ConnectLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    // RFC 9110 section 7.6.1: they belong to one connection. So does Host here: the other node's certificate is compared with it.
    private static readonly HashSet<string> HopByHop = new(["Host", "Connection", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade"], StringComparer.OrdinalIgnoreCase);

    private readonly HttpMessageInvoker _here;
    private readonly HttpMessageInvoker? _peers;

    public Forwarder(NodeKeys? nodeKeys, AgentOptions options)
    {
        _here = new HttpMessageInvoker(new TracedHandler(Plain(UnixHttp.HandlerFor(ManagementRole.SocketIn(options.RunDirectory))), "pass on here"));
        _peers = nodeKeys is { } keys ? new HttpMessageInvoker(new TracedHandler(new NodeCertificateHandler(keys.CurrentCertificate, () => Plain(PeerClient.HandlerFor(keys, ConnectLimit))), "pass on to owner")) : null;
    }

    /// <summary>Passes on what another node's forwarder passed on to this one, with what that one says of who asks.</summary>
    public Task FromPeerAsync(HttpContext http, string path) => PassAsync(http, _here, Here(http, path), null);

    /// <summary>Passes a request on to wherever the service is.</summary>
    /// <param name="said">What this node says of it, in headers that the request itself cannot bring.</param>
    public Task PassAsync(HttpContext http, ManagementPlace place, string path, Said said) => place switch
    {
        ManagementPlace.Here => PassAsync(http, _here, Here(http, path), said),
        ManagementPlace.There(var node) when _peers is not null =>
            PassAsync(http, _peers, Below($"https://{DoorAddress.At(node.Address, node.ApiPort)}{PeerPrefix}", path, http.Request.QueryString), said),
        ManagementPlace.Nowhere(var reason, var hint) => AwayAsync(http, reason, hint),
        _ => AwayAsync(http, "This node cannot forward requests to other nodes."),
    };

    /// <summary>Sends a GET request of this node's own; null if the service does not know the operation.</summary>
    /// <exception cref="HoldfastException">Code <c>management.away</c>.</exception>
    public async Task<string?> GetAsync(ManagementPlace place, Contract call, string caller, CancellationToken cancellationToken)
    {
        var (client, root) = place is ManagementPlace.There(var node) && _peers is not null
            ? (_peers, $"https://{DoorAddress.At(node.Address, node.ApiPort)}{PeerPrefix}")
            : (_here, "http://management");
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{root}/api/v1{call.Target}");
        request.Headers.TryAddWithoutValidation(CallerText.Header, caller);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerLimit);
        try
        {
            using var answer = await client.SendAsync(request, limit.Token);
            return answer.StatusCode == HttpStatusCode.NotFound
                ? null
                : await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(limit.Token);
        }
        catch (Exception exception)
            when (exception is HttpRequestException or IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable, "management.away", "The management service is not responding.", "See 'holdfast role explain management'.", exception);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _here.Dispose();
        _peers?.Dispose();
    }

    /// <summary>
    /// Appends a decoded path, escaping it again. Otherwise '#' would cut a name short, and "%2e%2e" or a backslash would leave the root, to which this node connects with its own certificate.
    /// </summary>
    /// <returns>Null for a path with dot segments. The server removes them, except where the request line has an absolute URL and they are separated by encoded slashes.</returns>
    internal static Uri? Below(string root, string path, QueryString query) =>
        !path.StartsWith('/') || path.Split('/').Any(segment => segment is "." or "..") ? null
        : new(root + string.Join('/', path.Split('/').Select(Uri.EscapeDataString)).Replace("%252F", "%2F", StringComparison.OrdinalIgnoreCase) + query);

    private static SocketsHttpHandler Plain(SocketsHttpHandler handler)
    {
        (handler.AllowAutoRedirect, handler.UseCookies, handler.UseProxy, handler.AutomaticDecompression) = (false, false, false, DecompressionMethods.None);
        (handler.ConnectTimeout, handler.ActivityHeadersPropagator) = (ConnectLimit, null);
        return handler;
    }

    private static Uri? Here(HttpContext http, string path) => Below("http://management", path, http.Request.QueryString);

    private static async Task PassAsync(HttpContext http, HttpMessageInvoker client, Uri? target, Said? said)
    {
        if (target is null)
        {
            await NodeApi.ProblemAsync(http, new HoldfastException(ErrorKind.Invalid, "request.invalid", "The request path must start with '/' and have no '.' or '..' segments.", "Nothing was changed."));
            return;
        }

        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), target);
        if (http.Request.ContentLength is > 0 || http.Request.Headers.ContainsKey("Transfer-Encoding")) request.Content = new StreamContent(http.Request.Body);
        foreach (var (name, values) in http.Request.Headers)
        {
            if (HopByHop.Contains(name) || name.StartsWith(':') || (said is not null && IsOurs(name))) continue;
            if (!request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values)) request.Content?.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
        }

        if (WebSocketProxy.IsRequested(http)) WebSocketProxy.ForwardHandshake(http, request);
        if (said?.Caller is { } caller) request.Headers.TryAddWithoutValidation(CallerText.Header, caller);
        if (said is not null)
        {
            request.Headers.TryAddWithoutValidation(ManagementRole.AddressHeader, said.Address);
            request.Headers.TryAddWithoutValidation(ManagementRole.SchemeHeader, said.Secure ? "https" : "http");
        }

        HttpResponseMessage answer;
        try
        {
            answer = await client.SendAsync(request, http.RequestAborted);
        }
        catch (HttpRequestException exception) when (exception.InnerException is BadHttpRequestException broken)
        {
            await NodeApi.ProblemAsync(http, NodeApi.Unreadable(broken)); // What came is at fault, not who would have got it.
            return;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException or IOException)
        {
            if (!http.RequestAborted.IsCancellationRequested) await AwayAsync(http, "The management service is not responding yet. It is starting or moving to another node.");
            return;
        }

        using (answer)
        {
            if (await WebSocketProxy.TryRelayAsync(http, answer)) return;
            http.Response.StatusCode = (int)answer.StatusCode;
            foreach (var (name, values) in answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated))
            {
                if (!HopByHop.Contains(name)) http.Response.Headers[name] = values.ToArray();
            }

            try
            {
                await Copying.AtOnceAsync(await answer.Content.ReadAsStreamAsync(http.RequestAborted), http.Response.Body, http.RequestAborted);
            }
            catch (Exception exception) when (exception is HttpRequestException or IOException or OperationCanceledException)
            {
                http.Abort(); // Half an answer must not look like a whole one.
            }
        }
    }

    private static bool IsOurs(string header) => header.Equals(CallerText.Header, StringComparison.OrdinalIgnoreCase) || header.Equals(ManagementRole.AddressHeader, StringComparison.OrdinalIgnoreCase) || header.Equals(ManagementRole.SchemeHeader, StringComparison.OrdinalIgnoreCase);

    // Whoever opens the console at that moment is looking at a page that tries again by itself.
    private static Task PageAsync(HttpContext http, string reason)
    {
        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.Append("Refresh", "1");
        return http.Response.WriteAsync($"<!doctype html><html lang=\"en\"><title>Holdfast</title><body style=\"font-family: sans-serif; margin: 4rem\"><p role=\"status\">{WebUtility.HtmlEncode(reason)} This page reloads automatically.</p></body></html>\n", http.RequestAborted);
    }

    private static Task AwayAsync(HttpContext http, string reason, string? hint = null)
    {
        http.Response.Headers.RetryAfter = "1";
        if (HttpMethods.IsGet(http.Request.Method) && http.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal)) return PageAsync(http, reason);
        hint ??= "Try again in a moment; 'holdfast role explain management' shows its status.";
        return NodeApi.ProblemAsync(
            http, new HoldfastException(ErrorKind.Unavailable, "management.away", reason, hint));
    }
}
