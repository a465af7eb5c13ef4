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
    public async Task A_token_has_no_more_rights_than_its_owner_has_now()
    {
        using var script = await TokenOfAsync("lowered", "hers");
        await script.GetAsync("people");

        await dev.Admin.PutAsync("people/lowered", new { level = "viewer" });

        var (status, _) = await script.RefusedAsync(HttpMethod.Put, "people/lowered", new { level = "admin" });
        Assert.Equal(HttpStatusCode.Forbidden, status);
        await script.GetAsync("roles");
        Assert.Contains("set user lowered (level admin to viewer)", await dev.RunAsync(0, ["audit"]));
    }

    [Theory]
    [InlineData("disable")]
    [InlineData("delete")]
    public async Task Removing_a_user_ends_the_tokens_that_were_not_transferred(string how)
    {
        using var ended = await TokenOfAsync($"to-{how}", $"ended-{how}");
        using var kept = await TokenOfAsync($"to-{how}", $"kept-{how}");
        await dev.RunAsync(0, ["token", "transfer", $"kept-{how}", "--to", "admin"]);

        using var response = await (
            how == "delete"
                ? dev.Admin.SendAsync(HttpMethod.Delete, $"people/to-{how}")
                : dev.Admin.SendAsync(HttpMethod.Put, $"people/to-{how}", new { disabled = true })
        );
        Assert.Contains($"ended-{how}", await response.Content.ReadAsStringAsync());
        await dev.Admin.PutAsync(
            $"people/to-{how}",
            new
            {
                level = "admin",
                password = DevService.AdminPassword,
                disabled = false,
            }
        );

        Assert.Equal(HttpStatusCode.Unauthorized, (await ended.RefusedAsync(HttpMethod.Get, "roles")).Status);
        await kept.GetAsync("people");
    }

    [Fact]
    public async Task A_token_is_not_transferred_to_a_user_with_less_access()
    {
        await dev.Admin.PutAsync("people/reader", new { level = "viewer", password = DevService.AdminPassword });
        await dev.RunAsync(0, ["token", "create", "strong", "--level", "admin"]);

        Assert.Contains("lacks the admin", await dev.RunAsync(2, ["token", "transfer", "strong", "--to", "reader"]));
        Assert.Contains("not a local user", await dev.RunAsync(2, ["token", "transfer", "strong", "--to", "nobody"]));
    }

    [Fact]
    public async Task A_one_time_password_cannot_become_the_password()
    {
        var created = await dev.RunAsync(0, ["user", "add", "newcomer", "--level", "viewer", "--json"]);
        var password = JsonElement.Parse(created).Field("oneTimePassword");
        using var client = new ApiClient(dev.Address);

        var body = new
        {
            name = "newcomer",
            password,
            newPassword = password,
        };

        Assert.Equal(HttpStatusCode.BadRequest, (await client.RefusedAsync(HttpMethod.Post, "session", body)).Status);
        await client.SignInAsync("newcomer", password, DevService.AdminPassword);
    }

    [Fact]
    public async Task Repeated_failures_are_counted_in_one_audit_entry()
    {
        await dev.Admin.PutAsync("people/forgetful", new { level = "viewer", password = DevService.AdminPassword });
        using var viewer = await dev.WithTokenAsync("viewer");
        using var client = new ApiClient(dev.Address);

        await client.RefusedAsync(HttpMethod.Post, "session", new { name = "forgetful", password = "not this one" });
        for (var attempt = 0; attempt < 5; attempt++)
            await viewer.RefusedAsync(HttpMethod.Delete, "people/forgetful");

        await Wait.AssertAsync(async () =>
        {
            var lines = (await dev.RunAsync(0, ["audit"])).Split('\n').Where(line => line.Contains("forgetful"));
            Assert.Contains("5 times", Assert.Single(lines, line => line.Contains("DELETE")));
            Assert.Single(lines, line => line.Contains("sign-in") && line.Contains("refused"));
        });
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

    private async Task<ApiClient> TokenOfAsync(string user, string name)
    {
        await dev.Admin.PutAsync($"people/{user}", new { level = "admin", password = DevService.AdminPassword });
        using var owner = new ApiClient(dev.Address);
        await owner.SignInAsync(user, DevService.AdminPassword);
        return dev.ClientOf((await owner.PostAsync("tokens", new { name, level = "admin" })).Field("token"));
    }
}
