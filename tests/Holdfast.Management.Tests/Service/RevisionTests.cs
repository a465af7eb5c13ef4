using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Holdfast.Management.Tests.Service;

/// <summary>What is set whole and by several people: the second of two is told, and takes nothing back from the first.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class RevisionTests(DevService dev) : IAsyncLifetime
{
    public static TheoryData<string, string, string, string> Things => new()
    {
        { "policies", "policy.changed", """{"name":"shared-thing","things":[{"kind":"tree","name":"/srv/one"}],"vaults":["shared-vault"],"schedule":{"when":"on-demand"}}""", "description" },
        { "vaults", "vault.changed", """{"location":"/srv/shared-thing","passwordFile":"/etc/shared.key"}""", "passwordFile" },
        { "alert-rules", "alert-rule.changed", """{"name":"shared-thing","trigger":"job-failed"}""", "subjects" },
        { "channels", "channel.changed", """{"name":"shared-thing","webhook":{"url":"https://one.example.org/"}}""", "webhook" },
    };

    public Task InitializeAsync() => dev.Admin.PutAsync("vaults/shared-vault", new { location = "/srv/shared-vault", passwordFile = "/etc/shared.key" });

    public async Task DisposeAsync()
    {
        foreach (var list in (string[])["policies", "vaults", "alert-rules", "channels"]) (await dev.Admin.SendAsync(HttpMethod.Delete, $"{list}/shared-thing")).Dispose();
        (await dev.Admin.SendAsync(HttpMethod.Delete, "vaults/shared-vault")).Dispose();
    }

    [Theory]
    [MemberData(nameof(Things))]
    public async Task Of_two_who_change_the_same_the_second_is_told(string list, string code, string text, string field)
    {
        var path = $"{list}/shared-thing";
        await dev.Admin.PutAsync(path, With(text, "none"));
        Assert.Equal((HttpStatusCode.Conflict, code), await dev.Admin.RefusedAsync(HttpMethod.Put, path, With(text, "none", field, "/srv/another"))); // There is one already.
        var revision = await RevisionAsync(list);

        await dev.Admin.PutAsync(path, With(text, revision, field, "/srv/first"));
        await dev.Admin.PutAsync(path, With(text, revision, field, "/srv/first")); // Its answer was lost.

        var second = With(text, revision, field, "/srv/second");
        Assert.Equal((HttpStatusCode.Conflict, code), await dev.Admin.RefusedAsync(HttpMethod.Put, path, second));
        Assert.Contains("/srv/first", (await OneAsync(list)).ToString(), StringComparison.Ordinal);
        await dev.Admin.PutAsync(path, With(text, await RevisionAsync(list), field, "/srv/second"));
        await dev.Admin.PutAsync(path, With(text, null)); // Who read nothing changes whatever there is.
        (await dev.Admin.SendAsync(HttpMethod.Delete, path)).Dispose();
        Assert.Equal((HttpStatusCode.Conflict, code), await dev.Admin.RefusedAsync(HttpMethod.Put, path, second));
    }

    [Fact]
    public async Task A_rule_that_comes_with_the_product_has_a_revision_too_and_cannot_be_removed()
    {
        var rule = (await dev.Admin.GetAsync("alert-rules"))[0];
        var name = rule.GetProperty("name").GetString();

        Assert.Equal((HttpStatusCode.Conflict, "alert-rule.own"), await dev.Admin.RefusedAsync(HttpMethod.Delete, $"alert-rules/{name}"));
        await dev.Admin.PutAsync($"alert-rules/{name}", With(rule.ToString(), rule.GetProperty("revision").GetString(), "subjects", "job:none"));

        Assert.Equal((HttpStatusCode.Conflict, "alert-rule.changed"), await dev.Admin.RefusedAsync(HttpMethod.Put, $"alert-rules/{name}", With(rule.ToString(), rule.GetProperty("revision").GetString(), "subjects", "job:other")));
        (await dev.Admin.SendAsync(HttpMethod.Delete, $"alert-rules/{name}")).EnsureSuccessStatusCode().Dispose();
        Assert.Equal(rule.ToString(), (await dev.Admin.GetAsync("alert-rules"))[0].ToString());
    }

    private async Task<JsonElement> OneAsync(string list) => (await dev.Admin.GetAsync(list)).EnumerateArray().Single(item => item.GetProperty("name").GetString() == "shared-thing");

    private async Task<string?> RevisionAsync(string list) => (await OneAsync(list)).GetProperty("revision").GetString();

    private static JsonObject With(string text, string? revision, string? field = null, string value = "")
    {
        var body = JsonNode.Parse(text)!.AsObject();
        if (field is not null) body[field] = field switch { "subjects" => new JsonArray(value), "webhook" => new JsonObject { ["url"] = $"https://one.example.org{value}" }, _ => value };
        body["revision"] = revision;
        return body;
    }
}
