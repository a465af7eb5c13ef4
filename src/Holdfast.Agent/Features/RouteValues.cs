using Holdfast.Cluster.Naming;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Features;

/// <summary>Reads path and query parameters.</summary>
internal static class RouteValues
{
    public static NodeName Node(this HttpContext http) => new(Part(http, "node"));

    public static RoleName Role(this HttpContext http) => new(Part(http, "role"));

    /// <summary>A query parameter; null when it is missing or empty.</summary>
    public static string? Query(this HttpContext http, string name) =>
        (string?)http.Request.Query[name] is { Length: > 0 } text ? text : null;

    /// <summary>The query parameter <c>limit</c>, from 1 to <paramref name="most"/>.</summary>
    public static int Limit(this HttpContext http, int usual, int most) =>
        int.TryParse(http.Query("limit"), out var limit) ? Math.Clamp(limit, 1, most) : usual;
}
