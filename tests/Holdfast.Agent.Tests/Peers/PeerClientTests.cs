using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Agent.Peers;

namespace Holdfast.Agent.Tests.Peers;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class PeerClientTests
{
    [Theory]
    [InlineData("[\"a\"]", "a")]
    [InlineData("[\"a", null)]
    public async Task An_answer_that_breaks_off_counts_as_none(string body, string? expected)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var address = new Uri($"http://{listener.LocalEndpoint}/");

        var answer = PeerClient.TryGetAsync(http, address, PeerJson.Default.IReadOnlyListString, Wait.Limit, default);
        using var peer = await listener.AcceptSocketAsync();
        await peer.ReceiveAsync(new byte[1]);
        await peer.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{body}"));
        peer.Shutdown(SocketShutdown.Send);

        Assert.Equal(expected, (await answer)?.Single());
    }
}
