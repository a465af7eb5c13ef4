using System.Net.Sockets;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class GracefulShutdownTests(DevService dev) : IClassFixture<DevService>
{
    // Enough of a body that the server's minimum data rate allows a long pause.
    private static readonly string Padding = new(' ', 12_000);

    [Fact]
    public async Task A_change_in_progress_is_answered_when_the_service_stops()
    {
        var path = Path.Join(dev.State, "management.sock");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(path));
        await using var stream = new NetworkStream(socket);
        using var reader = new StreamReader(stream, leaveOpen: true);
        await using var writer = new StreamWriter(stream, leaveOpen: true) { AutoFlush = true };
        var body =
            $$"""{"name":"late","level":"operator","expires":"{{TimeProvider.System.GetUtcNow().AddDays(1):O}}"}""";
        await writer.WriteAsync(
            "POST /api/v1/tokens HTTP/1.1\r\nHost: socket\r\nExpect: 100-continue\r\n"
                + $"Cookie: holdfast-session={dev.Admin.Cookie}\r\nHoldfast-Csrf: {dev.Admin.Csrf}\r\n"
                + $"Content-Type: application/json\r\nContent-Length: {Padding.Length + body.Length}\r\n\r\n"
        );
        Assert.Equal("HTTP/1.1 100 Continue", await reader.ReadLineAsync());
        await writer.WriteAsync(Padding);

        // A configuration restore restarts the service.
        using var agent = dev.OnSocket("agent.sock");
        await dev.Admin.PostAsync(
            "restore",
            new { backup = await agent.GetByteArrayAsync("v1/backup"), dryRun = false }
        );
        await Wait.UntilAsync(() => !File.Exists(path), "the service to stop listening");
        await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System); // A read would be closed by now.
        await writer.WriteAsync(body);

        Assert.Contains("\"token\":", await reader.ReadToEndAsync(), StringComparison.Ordinal);
    }
}
