using System.Net.Sockets;
using Holdfast.Agent.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Hosting;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ServerTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Whoever_opens_connections_without_end_has_no_more_than_some_of_them()
    {
        using var limit = new CancellationTokenSource(Limit);
        var folder = Directory.CreateTempSubdirectory("holdfast-server-");
        List<Socket> opened = [];
        try
        {
            var place = new UnixDomainSocketEndPoint(Path.Combine(folder.FullName, "s"));
            var builder = AgentHost.Builder(NullLoggerFactory.Instance);
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(place.ToString()!));
            await using var app = builder.Build();
            app.Run(http => http.Response.WriteAsync("well"));
            await app.StartAsync(limit.Token);

            for (var i = 0; i < AgentHost.MostConnections; i++)
            {
                opened.Add(await ConnectAsync(place, limit.Token));
                Assert.True(await IsAnsweredAsync(opened[i], limit.Token));
            }

            var surplus = await ConnectAsync(place, limit.Token);
            opened.Add(surplus);

            Assert.Equal(0, await surplus.ReceiveAsync(new byte[1], limit.Token)); // It was closed, and the others were not.
            Assert.True(await IsAnsweredAsync(opened[0], limit.Token));
            opened[1].Dispose();
            var later = false;
            while (!later)
            {
                using var next = await ConnectAsync(place, limit.Token);
                later = await IsAnsweredAsync(next, limit.Token);
            }
        }
        finally
        {
            foreach (var socket in opened) socket.Dispose();
            folder.Delete(recursive: true);
        }
    }

    private static async Task<Socket> ConnectAsync(UnixDomainSocketEndPoint place, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(place, cancellationToken);
        return socket;
    }

    private static async Task<bool> IsAnsweredAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            await socket.SendAsync("GET / HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray(), cancellationToken);
            return await socket.ReceiveAsync(new byte[4096], cancellationToken) > 0;
        }
        catch (SocketException)
        {
            return false; // Closed while it was asked.
        }
    }
}
