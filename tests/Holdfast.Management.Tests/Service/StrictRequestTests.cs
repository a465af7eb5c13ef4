using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class StrictRequestTests(DevService dev)
{
    private const string Job = "kind: Job\nname: strict\nrun: command\ncommand: [/bin/true]\n";

    [Fact]
    public async Task Every_state_changing_operation_rejects_unknown_fields_and_query_parameters()
    {
        using var client = await dev.WithTokenAsync("admin");
        var document = await client.Http.GetFromJsonAsync<JsonElement>("openapi/v1.json");
        var node = (await client.GetAsync("nodes"))[0].GetProperty("name").GetString();
        var operations = (
            from path in document.GetProperty("paths").EnumerateObject()
            from method in path.Value.EnumerateObject()
            where method.Name != "get"
            let url = path.Name.Replace("{node}/settings", $"{node}/settings", StringComparison.Ordinal)
            select (method.Name.ToUpperInvariant(), string.Concat(url.Split('{', '}')))
        ).ToList();

        Assert.InRange(operations.Count, 60, 200);
        foreach (var (method, url) in operations)
        {
            await AssertRejectedAsync(client.Http, method, $"{url}?dry_run=true", "{}", "parameter 'dry_run'");
            if (url.EndsWith("/policy-yaml/parse", StringComparison.Ordinal)) // Its body is a YAML document.
                await AssertRejectedAsync(client.Http, method, url, "kind: Policy\nname: p\ndry_run: true", "dry_run");
            else if (!url.EndsWith("/resources", StringComparison.Ordinal)) // Its keys are resource names.
                await AssertRejectedAsync(client.Http, method, url, """{"dry_run":true}""", "dry_run");
        }
    }

    [Theory]
    [InlineData("POST", "restores", """{"dry_run":true}""", "Did you mean 'dryRun'?")]
    [InlineData("POST", "restores", """{"DryRun":true}""", "Did you mean 'dryRun'?")]
    [InlineData("POST", "restores", """{"dryRun":true,"dryRun":false}""", "dryRun")]
    [InlineData("POST", "restores?dryRun=true", "{}", "parameter 'dryRun'")]
    [InlineData("POST", "restores", """{"database":{"name":"db","tiem":"x"}}""", "'database.tiem'")]
    [InlineData("PUT", "vaults/x", """{"login":{"user":"u","secret":"x"}}""", "'login.secret'")]
    [InlineData("PUT", "alert-rules/x", """{"escalation":[{},{"after":1}]}""", "'escalation[1].after'")]
    [InlineData("PUT", "policies/x", """{"name":"x","schedule":{"wehn":"every 1h"}}""", "'wehn'")]
    [InlineData("PUT", "policies/x", """{"items":[],"things":[]}""", "only one")]
    [InlineData("DELETE", "roles/x", "dryRun=true", "not valid JSON")]
    public async Task The_error_names_the_mistake(string method, string path, string body, string expected)
    {
        using var client = await dev.WithTokenAsync("admin");

        await AssertRejectedAsync(client.Http, method, $"api/v1/{path}", body, expected);
    }

    [Theory]
    [InlineData("dry_run=true")]
    [InlineData("dryRun")]
    [InlineData("dryRun=ture")]
    [InlineData("dryRun=true&dryRun=true")]
    public async Task A_mistyped_dry_run_applies_nothing_on_either_API(string query)
    {
        using var client = await dev.WithTokenAsync("admin");
        using var agent = dev.OnSocket("agent.sock");

        await AssertRejectedAsync(client.Http, "POST", $"api/v1/apply?{query}", Job, "dryRun");
        await AssertRejectedAsync(agent, "POST", $"v1/apply?{query}", Job, "dryRun");

        Assert.Equal(HttpStatusCode.NotFound, (await client.RefusedAsync(HttpMethod.Get, "jobs/strict")).Status);
    }

    [Theory]
    [InlineData("True")]
    [InlineData("yes")]
    [InlineData("1")]
    public async Task Every_spelling_of_a_dry_run_applies_nothing_on_either_API(string value)
    {
        using var client = await dev.WithTokenAsync("admin");
        using var agent = dev.OnSocket("agent.sock");

        foreach (var (http, path) in new[] { (client.Http, "api/v1"), (agent, "v1") })
        {
            using var body = new StringContent(Job);
            using var response = await http.PostAsync(new Uri($"{path}/apply?dryRun={value}", UriKind.Relative), body);
            Assert.Contains("\"create\"", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await client.RefusedAsync(HttpMethod.Get, "jobs/strict")).Status);
    }

    [Theory]
    [InlineData("channels/c", """{"name":"c","mail":{"to":"a@example.test"}}""", "Field 'mail.to' must be a list.")]
    [InlineData("policies/p", """{"name":"p","suspended":"no"}""", "Field 'suspended' must be true or false.")]
    [InlineData("policies/p", """{"name":"p"}""", "The request body is missing 'schedule'.")]
    [InlineData("policies/p", """{"things":[{"kind":"box"}]}""", "Field 'things[0].kind' must be one of")]
    [InlineData("policies/p", "{\n  \"name\": p }", "not valid JSON at line 2, column 11")]
    public async Task An_unreadable_body_is_explained_by_its_field(string path, string body, string message)
    {
        using var client = await dev.WithTokenAsync("admin");

        await AssertRejectedAsync(client.Http, "PUT", $"api/v1/{path}", body, message);
    }

    [Theory]
    [InlineData("v1/apply?dryRun=true", "a: &a [*a]\n? *a\n: 1\n", "declaration:2:3: has a key that is not a string")]
    [InlineData("v1/roles/management/resources", "a: &a [*a]\n? *a\n: 1\n", "resource:2:3: has a key that is not")]
    [InlineData("v1/roles/management/resources", "a: &a { b: *a }", "refers to itself")]
    public async Task The_agent_refuses_an_alias_cycle(string path, string yaml, string message)
    {
        using var agent = dev.OnSocket("agent.sock");
        using var body = new StringContent(yaml);

        using var response = await agent.PostAsync(new Uri(path, UriKind.Relative), body);

        Assert.Contains(message, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_refuses_more_changes_than_one_transaction_holds()
    {
        using var agent = dev.OnSocket("agent.sock");
        using var body = new StringContent(
            string.Join("\n---\n", Enumerable.Range(0, 1100).Select(n => $"name: r{n}"))
        );

        using var response = await agent.PostAsync(new Uri("v1/apply?dryRun=true", UriKind.Relative), body);

        Assert.Contains("declaration.too-large", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1/roles/x/move")]
    [InlineData("v1/roles/x/stop")]
    public async Task The_node_API_rejects_unknown_fields(string path)
    {
        using var agent = dev.OnSocket("agent.sock");

        await AssertRejectedAsync(agent, "POST", path, """{"node":"b"}""", "Unknown field 'node'");
    }

    [Theory]
    [InlineData("users", """{"level":"viewer","password":"a long enough one"}""")]
    [InlineData("vaults", """{"location":"/nonexistent/vault","passwordFile":"/nonexistent/password"}""")]
    public async Task A_document_returned_by_GET_can_be_sent_back(string collection, string body)
    {
        var path = $"{collection}/round-trip";
        await dev.Admin.PutAsync(path, JsonElement.Parse(body));
        var listed = (await dev.Admin.GetAsync(collection))
            .EnumerateArray()
            .Single(item => item.GetProperty("name").ValueEquals("round-trip"));

        using var response = await dev.Admin.SendAsync(HttpMethod.Put, path, listed);

        (await dev.Admin.SendAsync(HttpMethod.Delete, path)).Dispose();
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Aliases_behave_like_the_original_names()
    {
        using var viewer = await dev.WithTokenAsync("viewer");

        Assert.Equal(JsonValueKind.Array, (await viewer.GetAsync("items")).ValueKind);
        Assert.Empty((await viewer.GetAsync("job-runs?item=none")).GetProperty("items").EnumerateArray());
        Assert.Equal((HttpStatusCode.Forbidden, "access.denied"), await viewer.RefusedAsync(HttpMethod.Get, "users"));
        Assert.Equal(await PreviewAsync("things", "proofWhen"), await PreviewAsync("items", "verifyWhen"));

        async Task<string> PreviewAsync(string items, string verify)
        {
            var policy = $$"""
                { "name": "x", "schedule": { "when": "every 1h" }, "verification": { "{{verify}}": "every 6h" },
                  "{{items}}": [{ "kind": "tree", "name": "/srv" }] }
                """;
            return (await dev.Admin.PostAsync("policies/x/preview", JsonElement.Parse(policy))).ToString();
        }
    }

    private static async Task AssertRejectedAsync(
        HttpClient http,
        string method,
        string url,
        string body,
        string detail
    )
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(url, UriKind.Relative));
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();

        Assert.True(response.StatusCode == HttpStatusCode.BadRequest, $"{method} {url}: {response.StatusCode} {text}");
        Assert.Contains(detail, JsonElement.Parse(text).GetProperty("detail").GetString(), StringComparison.Ordinal);
    }
}
