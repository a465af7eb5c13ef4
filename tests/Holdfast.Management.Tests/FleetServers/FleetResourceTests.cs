using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Contracts.Fleet;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.FleetServers;

/// <summary>The <c>fleet-server</c> resource and the agent's forwarding, under <c>holdfast dev</c>.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class FleetResourceTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task The_server_restarts_with_a_rotated_secret_but_not_with_an_empty_directory()
    {
        using var data = new TempDirectory();
        Assert.Contains("fleet.no-server", await dev.RunAsync(3, ["fleet", "add", "pc"]), StringComparison.Ordinal);
        Assert.Null((await GetAsync()).Server);

        await DeclareAsync(data, "https://first.example:7410");
        await dev.RunAsync(0, ["fleet", "add", "pc"]);
        var key = await File.ReadAllTextAsync(data["key.json"]);
        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => dev.RunAsync(0, ["fleet", "rotate-secret", "--yes"])));
        Assert.NotEqual(key, await File.ReadAllTextAsync(data["key.json"]));
        var refusal = await dev.RunAsync(3, ["fleet", "forget", "pc", "12345678", "--yes"]);
        Assert.Contains("snapshot.not-found", refusal, StringComparison.Ordinal);
        await DeclareAsync(data, "https://second.example:7410");

        Assert.Equal("pc", Assert.Single((await GetAsync()).Machines).Name);
        Assert.DoesNotContain("fleet", await dev.RunAsync(0, ["secret", "list"]), StringComparison.Ordinal);
        await AssertEmptyDirectoryIsRefusedAsync(data);
    }

    private async Task AssertEmptyDirectoryIsRefusedAsync(TempDirectory data)
    {
        await dev.RunAsync(0, ["role", "stop", "fleet", "--wait"]);
        Directory.Delete(data.Path, recursive: true);
        Directory.CreateDirectory(data.Path);
        await dev.RunAsync(0, ["role", "start", "fleet"]);
        await Wait.AssertAsync(
            async () => Assert.Contains("has no fleet", await dev.Admin.Http.GetStringAsync("api/v1/alerts")),
            TimeSpan.FromSeconds(60)
        );
        await dev.RunAsync(0, ["resource", "accept-data", "fleet", "server", "--dry-run"]);
        Assert.Empty(Directory.GetFileSystemEntries(data.Path));

        await dev.RunAsync(0, ["resource", "accept-data", "fleet", "server", "--yes"]);
        await Wait.AssertAsync(async () => Assert.NotNull((await GetAsync()).Server), TimeSpan.FromSeconds(40));
    }

    private async Task DeclareAsync(TempDirectory data, string url)
    {
        var port = TestPorts.Reserve();
        var status = JsonNode.Parse(await dev.RunAsync(0, ["cluster", "status", "--json"]))!;
        var yaml = $$"""
            roles:
              fleet:
                possible-owners: [{{status["nodes"]![0]!["name"]}}]
                resources:
                  server: { type: fleet-server, path: {{data}}, address: 127.0.0.1, port: "{{port}}", url: "{{url}}" }
            """;
        await dev.RunAsync(0, ["apply", "-f", "-"], yaml);
        await Wait.AssertAsync(async () => Assert.Equal(url, (await GetAsync()).Server?.Url), TimeSpan.FromSeconds(40));
    }

    private async Task<FleetStatus> GetAsync()
    {
        using var response = await dev.Admin.Http.GetAsync("api/v1/fleet");
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, body);
        return JsonSerializer.Deserialize(body, FleetJson.Default.FleetStatus)!;
    }
}
