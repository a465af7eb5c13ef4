using Holdfast.Contracts.Http;
using Holdfast.Contracts.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Holdfast.Agent.Api;

/// <summary>
/// Applies <see cref="RequestValidator"/> to the node API. A state-changing route takes no query parameters and no body
/// unless it is listed here. <see cref="NodeApi.BodyAsync"/> validates the fields of JSON bodies.
/// </summary>
internal static class NodeRequestFilter
{
    private const string RunJob = "POST /v1/jobs/{job}/run";

    private static readonly Dictionary<string, string[]> QueryParameters = new()
    {
        ["POST /v1/apply"] = ["dryRun"],
        ["POST /v1/roles/{role}/rehearse"] = ["on", "freeze"],
        ["POST /v1/upgrade"] = ["node", "finish"],
    };

    private static readonly HashSet<string> RoutesWithBody =
    [
        "POST /v1/access",
        "POST /v1/apply",
        "POST /v1/cluster",
        "POST /v1/cluster/maintenance",
        "POST /v1/jobs/{job}/pause",
        "POST /v1/join",
        "POST /v1/move-store",
        "POST /v1/nodes/{node}/dump",
        "POST /v1/nodes/{node}/look",
        "POST /v1/nodes/{node}/snapshots/{snapshot}",
        "POST /v1/nodes/{node}/vault",
        "POST /v1/restore",
        "POST /v1/roles/{role}/maintenance",
        "POST /v1/roles/{role}/move",
        "POST /v1/roles/{role}/resources",
        "POST /v1/schedulers/{node}/stop",
        "POST /v1/tokens",
        "PUT /v1/nodes/{node}/settings",
        "PUT /v1/vault-logins",
    ];

    /// <summary>
    /// Whether a request is validated here. Peers may run a newer version that sends more fields, and the management
    /// service validates the requests that are forwarded to it.
    /// </summary>
    public static bool AppliesTo(HttpRequest request) =>
        request.Method is not ("GET" or "HEAD")
        && request.Path.StartsWithSegments("/v1")
        && !request.Path.StartsWithSegments("/v1/peer")
        && !request.Path.StartsWithSegments("/v1/management");

    /// <summary>Passes a valid request on, and responds to any other with a problem.</summary>
    public static async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            if (AppliesTo(http.Request) && http.GetEndpoint() is RouteEndpoint endpoint)
            {
                var route = $"{http.Request.Method} {endpoint.RoutePattern.RawText}";
                RequestValidator.ValidateQuery(http.Request.Query, QueryParameters.GetValueOrDefault(route, []));
                if (route == RunJob)
                    await ValidateRunAsync(http);
                else if (!RoutesWithBody.Contains(route))
                    RequestValidator.ValidateEmpty(await RequestValidator.PeekJsonAsync(http));
            }
        }
        catch (HoldfastException invalid)
        {
            await NodeApi.ProblemAsync(http, invalid);
            return;
        }

        await next(http);
    }

    // The management service sends an unused "reason", and its process can be older than the agent during an upgrade.
    private static async Task ValidateRunAsync(HttpContext http) =>
        RequestValidator.ValidateFields(await RequestValidator.PeekJsonAsync(http), ApiJson.Default.JobPauseRequest);
}
