using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class TokenCommandTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task A_token_is_created_listed_and_revoked()
    {
        var text = await dev.RunAsync(0, ["token", "create", "ci", "--level", "operator", "--lifetime", "30d"]);
        using var client = dev.ClientOf(text.Split('\n')[0]);
        var unused = await ListedAsync("ci");

        Assert.Equal("operator", (await client.GetAsync("session")).Field("level"));
        Assert.Equal((HttpStatusCode.Forbidden, "access.denied"), await client.RefusedAsync(HttpMethod.Get, "tokens"));
        Assert.Equal(JsonValueKind.Null, unused.GetProperty("lastUsed").ValueKind);
        Assert.Equal(30, DaysFromNow(unused, "expires"), tolerance: 0.1);
        Assert.Equal(0, DaysFromNow(await ListedAsync("ci"), "lastUsed"), tolerance: 0.1);
        Assert.Matches("ci +operator +all +20", await dev.RunAsync(0, ["token", "list"]));

        await dev.RunAsync(0, ["token", "revoke", "ci"]);

        Assert.Equal(HttpStatusCode.Unauthorized, (await client.RefusedAsync(HttpMethod.Get, "session")).Status);
        await dev.Admin.AuditedAsync($"revoked token {unused.Field("id")} (ci)");
        Assert.Null(await dev.FileWithAsync(text.Split('\n')[0]));
    }

    [Fact]
    public async Task Revoking_a_token_ends_its_event_stream()
    {
        using var client = dev.ClientOf((await dev.RunAsync(0, ["token", "create", "follower"])).Split('\n')[0]);
        await using var stream = await client.Http.GetStreamAsync("api/v1/stream");

        await dev.RunAsync(0, ["token", "revoke", "follower"]);

        await Assert.ThrowsAnyAsync<IOException>(() => stream.CopyToAsync(Stream.Null).WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task Deleting_a_user_names_the_tokens_that_stay_valid()
    {
        await dev.Admin.PutAsync("people/leaver", new { level = "admin", password = DevService.AdminPassword });
        using var leaver = new ApiClient(dev.Address);
        await leaver.SignInAsync("leaver", DevService.AdminPassword);
        using var script = dev.ClientOf(
            (await leaver.PostAsync("tokens", new { name = "left", level = "viewer" })).Field("token")
        );

        var disabled = await dev.Admin.PutAsync("people/leaver", new { disabled = true });
        using var response = await dev.Admin.SendAsync(HttpMethod.Delete, "people/leaver");

        Assert.EndsWith("revoke them: left.", disabled.Field("message"));
        Assert.Contains("stay valid until you revoke them: left.", await response.Content.ReadAsStringAsync());
        await script.GetAsync("session");
    }

    [Fact]
    public async Task A_token_without_an_expiry_lasts_90_days()
    {
        var made = await dev.Admin.PostAsync("tokens", new { name = "default", level = "viewer" });

        Assert.Equal(90, DaysFromNow(made.GetProperty("info"), "expires"), tolerance: 0.1);
    }

    [Fact]
    public async Task Unclear_commands_change_nothing()
    {
        await dev.RunAsync(0, ["token", "create", "twin"]);
        await dev.RunAsync(0, ["token", "create", "twin"]);
        var before = await dev.RunAsync(0, ["token", "list"]);

        Assert.Contains("token.ambiguous", await dev.RunAsync(4, ["token", "revoke", "twin"]));
        Assert.Contains("token.not-found", await dev.RunAsync(3, ["token", "revoke", "nothing"]));
        Assert.Contains("400 days", await dev.RunAsync(2, ["token", "create", "x", "--lifetime", "500d"]));
        Assert.Contains("--areas is empty", await dev.RunAsync(2, ["token", "create", "x", "--areas", ""]));
        Assert.Equal(before, await dev.RunAsync(0, ["token", "list"]));
    }

    [Fact]
    public async Task The_last_use_survives_a_failover_without_a_write_per_request()
    {
        var made = JsonElement.Parse(await dev.RunAsync(0, ["token", "create", "busy", "--json"]));
        using var client = dev.ClientOf(made.Field("token"));
        await client.GetAsync("session");
        var id = made.GetProperty("info").Field("id");
        var saved = await Wait.ForValueAsync(
            UsageAsync,
            usage => usage.Contains(id, StringComparison.Ordinal),
            "the saved use"
        );

        for (var request = 0; request < 14; request++) // Longer than the interval at which uses are saved.
        {
            await client.GetAsync("session");
            await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System);
        }

        Assert.Equal(saved, await UsageAsync());
        await dev.RestartManagementAsync();
        Assert.Equal(0, DaysFromNow(await ListedAsync("busy"), "lastUsed"), tolerance: 0.1);
    }

    private async Task<string> UsageAsync() =>
        (await dev.DocumentsAsync()).GetValueOrDefault("sessions-token-usage").ToString();

    private async Task<JsonElement> ListedAsync(string name) =>
        JsonElement
            .Parse(await dev.RunAsync(0, ["token", "list", "--json"]))
            .EnumerateArray()
            .Single(token => token.Field("name") == name);

    private static double DaysFromNow(JsonElement token, string field) =>
        (token.GetProperty(field).GetDateTimeOffset() - TimeProvider.System.GetUtcNow()).TotalDays;
}
