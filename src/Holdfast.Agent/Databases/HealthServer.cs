using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Agent.Databases;

/// <summary>Serves one member's health endpoints over HTTP, without authentication.</summary>
internal static class HealthServer
{
    // Anybody can connect, and the agent must not run out of descriptors.
    private const int MaxConnections = 256;
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(5);

    /// <param name="address">The address to listen on; null for all.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<WebApplication> StartAsync(
        IPAddress? address,
        int port,
        Func<MemberHealth> member,
        CancellationToken cancellationToken
    )
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, AgentOwnedLifetime>();
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Limits.MaxConcurrentConnections = MaxConnections;
                kestrel.Limits.MaxRequestBodySize = 0;
                kestrel.Limits.KeepAliveTimeout = kestrel.Limits.RequestHeadersTimeout = IdleLimit;
                if (address is null)
                    kestrel.ListenAnyIP(port);
                else
                    kestrel.Listen(address, port);
            });
        var app = builder.Build();
        app.Run(http => AnswerAsync(http, member()));
        try
        {
            await app.StartAsync(cancellationToken);
            return app;
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    private static Task AnswerAsync(HttpContext http, MemberHealth member)
    {
        var (request, response) = (http.Request, http.Response);
        if (request.Method is not ("GET" or "HEAD" or "OPTIONS"))
        {
            response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            response.Headers.Allow = "GET, HEAD, OPTIONS";
            return Task.CompletedTask;
        }

        response.StatusCode = HealthChecks.StatusOf(request.Path.Value ?? "", request.Query["lag"], member);
        response.Headers.CacheControl = "no-store";
        if (request.Method != "GET")
            return Task.CompletedTask;

        var role =
            member.IsPrimary ? "primary"
            : member.IsStandby ? "replica"
            : "none";
        response.ContentType = "application/json";
        return response.WriteAsync($$"""{"role":"{{role}}"}""" + "\n", http.RequestAborted);
    }

    // The default lifetime would handle the process's signals.
    private sealed class AgentOwnedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
