using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>The configuration of a cluster goes into another one, which was just created as anybody creates one.</summary>
[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ClusterRestoreTests(DevService dev) : IAsyncLifetime
{
    private const string Declared = """
        kind: Calendar
        name: feasts
        days: [12-25]
        ---
        kind: Policy
        name: kept
        things: [{ tree: /srv/kept }]
        vaults: kept
        schedule: { when: on-demand, not-on: [calendar feasts] }
        """;

    private readonly DevService _other = new();

    public Task InitializeAsync() => _other.InitializeAsync();

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        foreach (var path in (string[])["policies/kept", "calendars/feasts", "vaults/kept"]) (await dev.Admin.SendAsync(HttpMethod.Delete, path)).Dispose();
        await Wait.UntilAsync(async () => !(await NamesAsync(dev, "jobs")).Any(job => job.StartsWith("kept-", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Its_policies_calendars_vaults_and_people_are_there_as_they_were()
    {
        await dev.Admin.PutAsync("vaults/kept", new { location = Path.Combine(dev.State, "no-vault"), passwordFile = Path.Combine(dev.State, "no-key") });
        using (var applied = await dev.Admin.SendAsync(HttpMethod.Post, "apply", new StringContent(Declared, Encoding.UTF8, "application/yaml"))) Assert.True(applied.IsSuccessStatusCode, await applied.Content.ReadAsStringAsync());
        using var agent = dev.OnSocket("agent.sock");
        using var taken = await agent.GetAsync("v1/backup");
        Assert.True(taken.IsSuccessStatusCode, await taken.Content.ReadAsStringAsync());
        var backup = await taken.Content.ReadAsByteArrayAsync();

        var restored = await _other.Admin.PostAsync("restore", new { backup, dryRun = false, withoutSecrets = true });

        Assert.True(restored.GetProperty("another").GetBoolean());
        foreach (var list in (string[])["policies", "calendars", "vaults", "people", "jobs"])
        {
            var wanted = await NamesAsync(dev, list);
            Assert.NotEmpty(wanted);
            await Wait.ForDataAsync(async () => (await NamesAsync(_other, list)).SequenceEqual(wanted));
        }
    }

    /// <summary>What the service lists, as this user's commands ask it; nothing while it does not answer.</summary>
    private static async Task<string[]> NamesAsync(DevService service, string list)
    {
        using var agent = service.OnSocket("agent.sock");
        try
        {
            using var answer = await agent.GetAsync($"v1/management/service/api/v1/{list}");
            return answer.StatusCode != HttpStatusCode.OK ? [] : [.. (await answer.Content.ReadFromJsonAsync<JsonElement>()).EnumerateArray().Select(item => item.GetProperty("name").GetString()!).Order(StringComparer.Ordinal)];
        }
        catch (HttpRequestException)
        {
            return [];
        }
    }
}
