using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Contracts.Http;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Api;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class WebSocketAccessTests(DevService dev)
{
    /// <summary>What the agent answers to a handshake that has passed every guard.</summary>
    private const string Admitted = "vm.not-a-vm";

    [Fact]
    public async Task Only_an_administrator_reaches_a_console_and_a_session_only_with_its_CSRF_token()
    {
        using var @operator = await dev.WithTokenAsync("operator", "cluster");

        foreach (var console in new[] { "serial", "screen" })
        {
            Assert.Equal("access.denied", await HandshakeAsync(@operator, console, "binary"));
            Assert.Equal("session.csrf", await HandshakeAsync(dev.Admin, console, "binary"));
            Assert.Equal("session.csrf", await HandshakeAsync(dev.Admin, console, "binary, csrf.wrong"));
            Assert.Equal(Admitted, await HandshakeAsync(dev.Admin, console, $"binary, csrf.{dev.Admin.Csrf}"));
        }
    }

    private static async Task<string?> HandshakeAsync(ApiClient client, string console, string protocols)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"api/v1/roles/management/vm/{console}");
        WebSocketHandshake.AddTo(request);
        request.Headers.Add("Sec-WebSocket-Protocol", protocols);
        using var answer = await client.Http.SendAsync(request);
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("code").GetString();
    }
}
