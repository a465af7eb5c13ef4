using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>Steps that the tests of tokens, second factors and single sign-on share.</summary>
internal static class SignInSteps
{
    public static string Field(this JsonElement value, string name) => value.GetProperty(name).ToString();

    public static ApiClient ClientOf(this DevService dev, string token)
    {
        var client = new ApiClient(dev.Address);
        client.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    /// <summary>Replaces the service's process, which loses its memory as in a failover.</summary>
    public static async Task RestartManagementAsync(this DevService dev)
    {
        await dev.RunAsync(0, ["role", "stop", "management", "--wait"]);
        await dev.RunAsync(0, ["role", "start", "management", "--wait"]);
        using var client = new ApiClient(dev.Address);
        await client.GetAsync("session/options");
    }

    /// <summary>The service's documents as they are in the cluster store.</summary>
    public static async Task<Dictionary<string, JsonElement>> DocumentsAsync(this DevService dev)
    {
        using var agent = dev.OnSocket("agent.sock");
        var documents = await agent.GetFromJsonAsync<JsonElement[]>("v1/management/documents");
        return documents!.ToDictionary(document => document.Field("name"));
    }

    public static Task AuditedAsync(this ApiClient admin, string text) =>
        Wait.AssertAsync(async () =>
            Assert.Contains(text, await ValuesAsync(admin, "history/audit?limit=200"), StringComparison.Ordinal)
        );

    public static Task AlertedAsync(this ApiClient admin, string rule, string subject) =>
        Wait.AssertAsync(async () =>
            Assert.Contains(subject, await ValuesAsync(admin, $"alerts?rule={rule}"), StringComparison.Ordinal)
        );

    private static async Task<string> ValuesAsync(ApiClient client, string page) =>
        string.Join(
            '\n',
            (await client.GetAsync(page))
                .GetProperty("items")
                .EnumerateArray()
                .Select(row => string.Join(' ', row.EnumerateObject().Select(field => field.Value)))
        );
}
