using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Status;
using Holdfast.Hosting;
using Holdfast.Management.Api;
using Holdfast.Management.Link;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Hosting;

/// <summary>The management service as a process: the API and the console on a socket of its node. There is one in a cluster; what it writes is refused when there is a newer one.</summary>
public sealed class ManagementHost
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);
    private readonly ManagementOptions _options;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;

    private ManagementHost(ManagementOptions options, TimeProvider time, ILoggerFactory loggers) => (_options, _time, _loggers) = (options, time, loggers);

    /// <summary>Serves until cancelled.</summary>
    /// <exception cref="HoldfastException">It cannot start.</exception>
    public static async Task RunAsync(ManagementOptions options, IDeclarationSchema schema, TimeProvider time, CancellationToken cancellationToken)
    {
        using var loggers = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Information)
            .AddFilter("Microsoft", LogLevel.Warning).AddSimpleConsole(console => (console.SingleLine, console.ColorBehavior, console.TimestampFormat) = (true, Microsoft.Extensions.Logging.Console.LoggerColorBehavior.Disabled, "HH:mm:ss.fff ")));
        await new ManagementHost(options, time, loggers).ServeAsync(schema, cancellationToken);
    }

    private async Task ServeAsync(IDeclarationSchema schema, CancellationToken cancellationToken)
    {
        using var agent = new AgentLink(_options.AgentSocket);
        var documents = new Documents(agent, _options.Epoch);
        await LoadAsync(documents, cancellationToken);
        var node = await agent.CallAsync(AgentApi.Get, cancellationToken);
        var clock = new AgentClock(_time);
        clock.Observe(node);
        await using var parts = new ServiceParts(_options, schema, agent, documents, node.Cluster ?? "", clock, _loggers);
        var shutdown = new GracefulShutdown(_time);
        await using var app = Build(parts.Routes, parts.Operations, parts.Standing, parts.Metrics, shutdown);
        var socket = ManagementRole.SocketIn(_options.RunDirectory);
        File.Delete(socket);
        await app.StartAsync(cancellationToken);
        File.SetUnixFileMode(socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        try
        {
            await parts.RunAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await shutdown.StopAsync(app);
        }
    }

    // The agent that started this may have been replaced since, and the store may be electing.
    private async Task LoadAsync(Documents documents, CancellationToken cancellationToken)
    {
        var begun = _time.GetTimestamp();
        while (true)
        {
            try
            {
                await documents.LoadAsync(cancellationToken);
                return;
            }
            catch (HoldfastException notYet) when (notYet.Kind == ErrorKind.Unavailable && _time.GetElapsedTime(begun) < StartLimit)
            {
                await Task.Delay(Pause, _time, cancellationToken);
            }
        }
    }

    private WebApplication Build(ApiRoutes routes, IReadOnlyList<Operation> operations, ServiceStanding standing, MetricsText metrics, GracefulShutdown shutdown)
    {
        // Empty: the other builders watch their folder for settings, and everything below it.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore().AddSingleton(_loggers);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            (kestrel.AddServerHeader, kestrel.Limits.MaxRequestBodySize) = (false, 16 << 20);
            kestrel.ListenUnixSocket(ManagementRole.SocketIn(_options.RunDirectory), listen => listen.Protocols = HttpProtocols.Http1);
        });
        var app = builder.Build();
        app.Use(shutdown.TrackAsync);
        app.Use(SecurityHeaders.AddAsync);
        app.Use(new RequestSpans("management", () => _options.Node).ServeAsync);
        app.UseConsoleFiles(_options.ConsoleDirectory);
        app.UseRouting();
        routes.Map(app, operations);
        var document = new Lazy<string>(() => OpenApi.Write(operations));
        app.MapGet("/openapi/v1.json", http =>
        {
            http.Response.ContentType = "application/json";
            return http.Response.WriteAsync(document.Value, http.RequestAborted);
        });
        app.MapGet("/health/service", http => http.Response.WriteAsync("The management service is running.\n", http.RequestAborted));
        app.MapGet("/health/database", http =>
        {
            http.Response.StatusCode = standing.Database.State == "ok" ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
            return http.Response.WriteAsync(standing.Database.Reason + "\n", http.RequestAborted);
        });
        routes.MapOutside(app, StatusApi.Metrics().StreamedBy((http, _) =>
        {
            http.Response.ContentType = MetricsText.ContentType;
            return http.Response.WriteAsync(metrics.Write(), http.RequestAborted);
        }));
        app.MapFallback("{*path}", ConsolePageAsync); // The default pattern skips a name with a dot.
        return app;
    }

    // Every page of the console is one file; which one is shown is in the address.
    private Task ConsolePageAsync(HttpContext http)
    {
        var page = _options.ConsoleDirectory is { } folder ? Path.Combine(folder, "index.html") : null;
        if (!HttpMethods.IsGet(http.Request.Method) || ConsoleFiles.IsAsset(http) || page is null || !File.Exists(page))
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return http.Response.WriteAsync("Not found. The API is at /api/v1 and is described by /openapi/v1.json.\n", http.RequestAborted);
        }

        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.CacheControl = "no-cache";
        return http.Response.SendFileAsync(page, http.RequestAborted);
    }
}
