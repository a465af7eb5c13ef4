using System.Net.Security;
using System.Net.Sockets;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Admin;
using Holdfast.Fleet.Maintenance;
using Holdfast.Fleet.Protocol;
using Holdfast.Fleet.Recovery;
using Holdfast.Fleet.Storage;
using Holdfast.Fleet.Trust;
using Holdfast.Vault.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Holdfast.Fleet;

/// <summary>
/// The fleet server (ADR 125). The port for machines and the socket for the agent are separate web hosts, so that no
/// route can be reached through the wrong one.
/// </summary>
public sealed class FleetServer : IAsyncDisposable
{
    internal const string LockFile = "server.lock";
    private readonly CancellationTokenSource _stopping = new();
    private readonly FileStream _directoryLock;
    private readonly WebApplication _port;
    private readonly WebApplication _socket;
    private Task _loops = Task.CompletedTask;

    private FleetServer(FleetServices fleet, FileStream directoryLock)
    {
        (Services, _directoryLock) = (fleet, directoryLock);
        _port = Build(ConfigurePort);
        _port.Run(new MachineEndpoints(fleet, _port.Logger).HandleAsync);
        _socket = Build(kestrel => kestrel.ListenUnixSocket(fleet.Options.Socket));
        new AdminEndpoints(_socket, fleet, () => Url).Map();
        Maintenance = new(fleet, _port.Logger);
        fleet.StartupWarnings.ForEach(warning => ServerLog.RecordDamaged(_port.Logger, warning));
    }

    /// <summary>Gets where machines reach it, without a trailing slash.</summary>
    public string Url => (Services.Options.Url ?? new Uri(_port.Urls.First())).GetLeftPart(UriPartial.Authority);

    internal FleetServices Services { get; }

    internal MaintenanceLoops Maintenance { get; }

    /// <param name="secret">The value of <see cref="FleetServerLink.SecretVariable"/>.</param>
    public static async Task<FleetServer> StartAsync(
        FleetServerOptions options,
        string? secret,
        CancellationToken cancellationToken
    )
    {
        var secrets = (secret ?? "").Split(',');
        if (secrets.Any(one => one.Length < WrappedKey.MinSecretLength))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "fleet.secret-missing",
                $"{FleetServerLink.SecretVariable} must have at least {WrappedKey.MinSecretLength} random characters.",
                "Run the server as a fleet-server resource, which sets it."
            );
        }

        if (!Directory.Exists(options.DataDirectory))
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "fleet.data-missing",
                $"There is no directory {options.DataDirectory}.",
                "Mount its disk, or create the directory."
            );
        }

        FileStream? directoryLock = null;
        FleetServer? server = null;
        try
        {
            var lockPath = Path.Join(options.DataDirectory, LockFile);
            directoryLock = new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            server = new FleetServer(new FleetServices(options, secrets), directoryLock);
            await server.ListenAsync(cancellationToken);
            return server;
        }
        catch (Exception error)
        {
            await (server?.DisposeAsync() ?? directoryLock?.DisposeAsync() ?? ValueTask.CompletedTask);
            if (error is not (IOException or UnauthorizedAccessException or SocketException))
                throw;
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.cannot-start",
                $"The fleet server cannot start: {error.Message}",
                "Check that its account can write to the directory, and that no other server uses it or the port.",
                error
            );
        }
    }

    /// <summary>Returns when the process is asked to stop.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => _port.WaitForShutdownAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_port.StopAsync(CancellationToken.None), _socket.StopAsync(CancellationToken.None));
        await _loops;
        Maintenance.SaveContacts();
        await _socket.DisposeAsync();
        await _port.DisposeAsync();
        Services.Dispose();
        _stopping.Dispose();
        await _directoryLock.DisposeAsync();
    }

    private static WebApplication Build(Action<KestrelServerOptions> configure)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .Logging.AddFilter("Microsoft", LogLevel.Error)
            .AddFilter("Microsoft.Extensions.Hosting", LogLevel.None)
            .AddSimpleConsole(console =>
                (console.SingleLine, console.ColorBehavior) = (true, LoggerColorBehavior.Disabled)
            );
        builder.Services.AddRoutingCore();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(2));
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(configure);
        LargeSegmentPool.AddTo(builder);
        return builder.Build();
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        var options = Services.Options;
        var leftovers = Directory.GetDirectories(Services.Machines.TemporaryPath);
        await RecoveredStart.RunAsync(Services, text => ServerLog.RecordDamaged(_port.Logger, text), cancellationToken);
        await _port.StartAsync(cancellationToken);
        Services.Url = Url;
        File.Delete(options.Socket);
        await _socket.StartAsync(cancellationToken);
        File.SetUnixFileMode(options.Socket, RecordFile.FileMode);
        _loops = Maintenance.RunAsync(leftovers, _stopping.Token);
    }

    private void ConfigurePort(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxConcurrentConnections = FleetLimits.Connections;
        kestrel.Limits.MaxRequestBodySize = FleetLimits.MessageBytes;
        kestrel.Limits.MaxRequestHeadersTotalSize = 8 << 10;

        // Shorter than the poll interval, so that idle machines hold no memory.
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(15);
        kestrel.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(15);
        var tls = new TlsHandshakeCallbackOptions
        {
            OnConnection = _ =>
                new(
                    new SslServerAuthenticationOptions
                    {
                        ServerCertificateContext = Services.Authority.State.Certificate,
                    }
                ),
        };
        foreach (var place in Services.Options.Listen)
        {
            kestrel.Listen(place, listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                listen.UseHttps(tls);
            });
        }
    }
}
