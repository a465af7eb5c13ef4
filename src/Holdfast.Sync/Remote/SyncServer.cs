using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Holdfast.Sync.Remote;

/// <summary>Serves an endpoint to one <see cref="RemoteEndpoint"/> over an authenticated duplex stream.</summary>
public static class SyncServer
{
    /// <summary>Serves until the connection closes or times out, and returns once no call uses the endpoint.</summary>
    /// <param name="endpoint">Not disposed.</param>
    /// <param name="locks">The endpoint's lock guard, if it has one. Not disposed.</param>
    /// <param name="stream">Disposed in every case.</param>
    public static Task ServeAsync(
        ISyncEndpoint endpoint,
        ILockPeer? locks,
        Stream stream,
        ConnectionOptions options,
        CancellationToken cancellationToken
    ) => ServeAsync(new EndpointService(options) { Served = new(endpoint, locks) }, stream, options, cancellationToken);

    internal static async Task ServeAsync(
        EndpointService service,
        Stream stream,
        ConnectionOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var connection = new MonitoredStream(stream, options);
        await using var closing = cancellationToken.Register(connection.Dispose);
        try
        {
            await Greeting.WriteAsync(connection, cancellationToken);
        }
        catch (Exception error) when (error is IOException || connection.Closed.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return;
        }

        await using var listener = new SingleConnectionListener(connection);
        await using (var application = new GrpcApplication(service))
        {
            var settings = new KestrelServerOptions { ApplicationServices = application.ServiceProvider };
            Configure(settings, listener);
            using var kestrel = new KestrelServer(Options.Create(settings), listener, NullLoggerFactory.Instance);
            await kestrel.StartAsync(application, CancellationToken.None);
            await listener.Ended;
            await connection.DisposeAsync();
            await kestrel.StopAsync(CancellationToken.None);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    private static void Configure(KestrelServerOptions settings, SingleConnectionListener listener)
    {
        settings.AddServerHeader = false;
        settings.Listen(listener.EndPoint, listen => listen.Protocols = HttpProtocols.Http2);

        // A transfer may be of any size and speed. MonitoredStream detects a dead connection.
        var limits = settings.Limits;
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = limits.MinResponseDataRate = null;

        // Kestrel's deadline overflows with an infinite timeout, and then expires at its next tick.
        limits.KeepAliveTimeout = limits.RequestHeadersTimeout = TimeSpan.FromDays(365);

        // The connection's window covers every call's, so that a stalled call cannot hold up others or the heartbeat.
        limits.Http2.MaxStreamsPerConnection = WireLimits.MaxStreams;
        limits.Http2.InitialStreamWindowSize = WireLimits.StreamWindow;
        limits.Http2.InitialConnectionWindowSize = 2 * WireLimits.MaxStreams * WireLimits.StreamWindow;
    }
}
