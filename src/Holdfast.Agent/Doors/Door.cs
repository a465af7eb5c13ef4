using System.Net;
using System.Net.Security;
using Holdfast.Agent.Local;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Holdfast.Agent.Doors;

/// <summary>
/// What this node shows to people and programs: it passes everything on to the node that owns the management service, so that nobody needs to know which
/// one that is. By itself it answers only what a load balancer asks, and requests for the console's assets.
/// </summary>
internal sealed class Door(LocalNode local, AgentOptions options, Func<WebApplicationBuilder> builder, TimeProvider time, Events.EventJournal journal)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>Serves until cancelled; where its port is taken, it says so and tries again.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (options.Listen == AgentOptions.NotListening) return;
        using var forwarder = new Forwarder(local.Keys, options);
        var said = false;
        while (true)
        {
            try
            {
                await using var app = Build(forwarder);
                await app.StartAsync(cancellationToken);
                await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
            }
            catch (IOException taken)
            {
                if (!said) journal.Add("door.closed", $"The console is unavailable on this node: {taken.Message}");
                said = true;
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }

    private WebApplication Build(Forwarder forwarder)
    {
        var web = builder();
        web.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = 16 << 20;
            if (options.Listen is { } text) Listen(kestrel, IPEndPoint.Parse(text));
            else if (local.Keys is null) kestrel.Listen(IPAddress.Loopback, DoorAddress.DefaultPort); // A cluster of one machine has no authority that could vouch for it to others.
            else kestrel.ListenAnyIP(DoorAddress.DefaultPort, Secure);
        });
        var app = web.Build();
        // Pages and files of the console begin no trace: there would be nothing in it.
        var spans = new RequestSpans("door", () => local.Name.Value, begins: true);
        app.Use((http, next) => http.Request.Path.StartsWithSegments("/api") ? spans.ServeAsync(http, next) : next(http));
        // A browser never retries a stylesheet or a script, so they must not depend on another node. Those of another version are forwarded.
        app.UseWhen(ConsoleFiles.IsAsset, assets => assets.Use(SecurityHeaders.AddAsync).UseConsoleFiles(ConsoleFiles.InstalledDirectory));
        app.Run(http => http.Request.Path.Value switch
        {
            "/health" => HealthAsync(http, local.Feed.Trouble is null, local.Feed.Trouble ?? "This node is connected to the cluster store."),
            "/health/leader" => HealthAsync(http, Where() is ManagementPlace.Here, Where() is ManagementPlace.Here ? "This node owns the management service." : "This node does not own the management service."),
            _ => forwarder.PassAsync(http, Where(), http.Request.Path.HasValue ? http.Request.Path.Value : "/", new Said(AddressOf(http.Connection.RemoteIpAddress), null, http.Request.IsHttps)),
        });
        return app;
    }

    /// <summary>An address as people write it: a socket for both kinds has IPv4's inside of IPv6's.</summary>
    internal static string AddressOf(IPAddress? address) => (address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString() ?? "unknown";

    private ManagementPlace Where() => ManagementPlacement.Where(local.Feed.Current?.View, local.Name);

    private void Listen(KestrelServerOptions kestrel, IPEndPoint place)
    {
        if (IPAddress.IsLoopback(place.Address)) kestrel.Listen(place);
        else kestrel.Listen(place, Secure);
    }

    // Without a certificate (one machine alone) nothing but this machine may be spoken to in the clear.
    private void Secure(ListenOptions listen)
    {
        if (!local.ConsoleCertificates.HasAny) throw new IOException("this node has no TLS certificate, so it can listen only on loopback addresses. Set one with 'holdfast cluster certificate set'.");
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = hello => ValueTask.FromResult(new SslServerAuthenticationOptions { ServerCertificateContext = local.ConsoleCertificates.For(HostOf(hello), Warn) }), // Each time: it may have been renewed.
        });

        void Warn(string problem) => journal.Add("door.certificate-invalid", problem);
    }

    // A client that connects to an IP address sends no name.
    private static string HostOf(TlsHandshakeCallbackContext hello) =>
        hello.ClientHelloInfo.ServerName is { Length: > 0 } name ? name : AddressOf((hello.Connection.LocalEndPoint as IPEndPoint)?.Address);

    private static Task HealthAsync(HttpContext http, bool well, string sentence)
    {
        http.Response.StatusCode = well ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "text/plain; charset=utf-8";
        return http.Response.WriteAsync(sentence + "\n", http.RequestAborted);
    }
}
