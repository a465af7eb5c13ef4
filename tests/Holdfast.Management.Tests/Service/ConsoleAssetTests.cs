using System.Net;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ConsoleAssetTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task A_node_serves_a_stylesheet_without_the_management_service()
    {
        var file = Directory.GetFiles(Path.Join(DevService.Root(), "dist/console/assets"), "*.css")[0];
        await dev.RunAsync(0, ["role", "stop", "management", "--wait"]);
        using var browser = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = dev.Address };

        using var stylesheet = await browser.GetAsync($"assets/{Path.GetFileName(file)}");
        using var ofAnotherVersion = await browser.GetAsync("assets/index-00000000.css");

        Assert.Equal(HttpStatusCode.OK, stylesheet.StatusCode);
        Assert.Equal("text/css", stylesheet.Content.Headers.ContentType?.MediaType);
        Assert.Equal(["nosniff"], stylesheet.Headers.GetValues("X-Content-Type-Options"));
        Assert.Equal(await File.ReadAllBytesAsync(file), await stylesheet.Content.ReadAsByteArrayAsync());
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ofAnotherVersion.StatusCode);
    }
}
