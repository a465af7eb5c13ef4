using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Sync.Remote;

/// <summary>
/// Passes Kestrel's requests to the gRPC service. It replaces the generic host and routing, which start slowly, read
/// configuration, log to standard output and handle signals.
/// </summary>
internal sealed class GrpcApplication : IHttpApplication<HttpContext>, IEndpointRouteBuilder, IAsyncDisposable
{
    private readonly ServiceProvider _services;
    private readonly Dictionary<string, RequestDelegate> _methods;
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The running calls, plus one until disposal.
    private int _users = 1;

    public GrpcApplication(EndpointService service)
    {
        var services = new ServiceCollection()
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton(service)
            .AddSingleton<IServiceMethodProvider<EndpointService>>(new EndpointService.ContentMethods());
        services.AddGrpc(options =>
        {
            options.MaxReceiveMessageSize = options.MaxSendMessageSize = WireLimits.MaxMessageLength;
            options.IgnoreUnknownServices = true;
            options.CompressionProviders = [];
        });
        _services = services.BuildServiceProvider();
        this.MapGrpcService<EndpointService>();
        _methods = DataSources
            .SelectMany(source => source.Endpoints)
            .Cast<RouteEndpoint>()
            .ToDictionary(
                route => route.RoutePattern.RawText!,
                route => route.RequestDelegate!,
                StringComparer.Ordinal
            );
    }

    public IServiceProvider ServiceProvider => _services;

    public ICollection<EndpointDataSource> DataSources { get; } = [];

    public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(_services);

    public HttpContext CreateContext(IFeatureCollection contextFeatures) =>
        new DefaultHttpContext(contextFeatures) { RequestServices = _services };

    public async Task ProcessRequestAsync(HttpContext context)
    {
        Interlocked.Increment(ref _users);
        try
        {
            if (!_drained.Task.IsCompleted && _methods.TryGetValue(context.Request.Path.Value ?? "", out var method))
                await method(context);
            else
                context.Response.StatusCode = StatusCodes.Status404NotFound;
        }
        finally
        {
            Release();
        }
    }

    public void DisposeContext(HttpContext context, Exception? exception) { }

    /// <summary>Waits for the running calls, so that none uses the endpoint afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        Release();
        await _drained.Task;
        await _services.DisposeAsync();
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
            _drained.TrySetResult();
    }
}
