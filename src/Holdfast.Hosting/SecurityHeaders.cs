using Microsoft.AspNetCore.Http;

namespace Holdfast.Hosting;

/// <summary>Makes browsers refuse other origins' scripts and frames, so markup in a name cannot run.</summary>
public static class SecurityHeaders
{
    // Mantine sets its sizes in style attributes; everything else comes from this server alone.
    private const string Policy =
        "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; "
        + "frame-ancestors 'none'; base-uri 'none'; form-action 'self'; object-src 'none'";

    public static Task AddAsync(HttpContext http, RequestDelegate next)
    {
        var headers = http.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "same-origin";
        headers.XFrameOptions = "DENY";
        if (http.Request.Path.StartsWithSegments("/api"))
            headers.CacheControl = "no-store";
        return next(http);
    }
}
