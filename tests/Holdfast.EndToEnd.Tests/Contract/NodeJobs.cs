using System.Collections.Concurrent;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Contract.ContractPolicies;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Runs the jobs that the policies' previews name.</summary>
internal sealed class NodeJobs(ContractSite site) : IItemJobs
{
    private readonly ConcurrentDictionary<(string Node, string Policy), Lazy<Task<JsonElement>>> _previews = [];

    public Shell Source => CopyIn(Node == "a" ? Office : Offsite);

    public string VaultDirectory => $"{ContractSite.Shared}/{Office}";

    public bool CanExpire => true;

    private string Node => site.Node.Host.Name;

    public Shell CopyIn(string vault) => site.Node with { Vault = Shell.SheetOf(vault) };

    public Func<ItemDriver, Task> BackUp() => item => RunAsync(item, "backup", Office);

    public Task SaveLogAsync(ItemDriver item) => RunAsync(item, "log", Office);

    public Func<ItemDriver, Task> Copy(string vault) => item => RunAsync(item, "copy", vault);

    // The prunes of one vault exclude each other.
    public Func<ItemDriver, Task> Prune() =>
        item => Task.WhenAll(((string[])[Office, Archive]).Select(vault => RunAsync(item, "prune", vault, vault)));

    public async Task TestRestoreAsync(ItemDriver item)
    {
        await RunAsync(item, "proof", Office);
        var figures = (await LastRunAsync(item, "proof")).GetProperty("figures");
        Assert.True(figures.Number("bytes") > 0, $"Nothing was restored: {figures}");
    }

    public async Task HealAsync()
    {
        var check = (await JobsAsync(Default)).Single(job =>
            (job.Text("purpose"), job.Text("vault")) is ("check", Office)
        );
        await site.Node.RunAsync($"holdfast job run {check.Text("name")} --wait --timeout 3m");
    }

    public async Task<string> FindSnapshotAsync(ItemDriver item) =>
        (await LastRunAsync(item, "backup")).Text("snapshot");

    public async Task ContinueAsync(ItemDriver item, bool resume)
    {
        if (!resume)
        {
            await site.UntilAsync(
                async () => (await site.Cluster.SeeAsync(site.Node.Host, "jobs")).EnumerateArray().Any(HasBackedUp),
                "the rebuild has started a backup"
            );
            return;
        }

        await site.Node.RunAsync($"holdfast job resume {await FindAsync(item, "backup", Office)}");
        if (item.HasLog)
        {
            await site.Node.RunAsync($"holdfast job resume {await FindAsync(item, "log", Office)}");
            await RunAsync(item, "backup", Office);
        }

        bool HasBackedUp(JsonElement job) =>
            job.Text("item").StartsWith(item.Key, StringComparison.Ordinal)
            && !job.Text("name").EndsWith("-log", StringComparison.Ordinal)
            && job.TryGetProperty("last", out var last)
            && last.Text("snapshot") != "";
    }

    private async Task RunAsync(ItemDriver item, string purpose, string vault, string? exclusive = null) =>
        await site.Node.RunAsync(
            (exclusive is null ? "" : $"flock /run/{exclusive}.lock ")
                + $"holdfast job run {await FindAsync(item, purpose, vault)} --wait --timeout 3m"
        );

    private async Task<JsonElement> LastRunAsync(ItemDriver item, string purpose) =>
        (await site.Cluster.SeeAsync(site.Node.Host, $"jobs/{await FindAsync(item, purpose, Office)}"))
            .GetProperty("job")
            .GetProperty("last");

    private async Task<string> FindAsync(ItemDriver item, string purpose, string vault) =>
        Assert
            .Single(await JobsAsync(item.Policy), job =>
                (job.Text("purpose"), job.Text("vault")) == (purpose, vault)
                && job.Text("thing").StartsWith(item.Key, StringComparison.Ordinal)
            )
            .Text("name");

    private async Task<IEnumerable<JsonElement>> JobsAsync(string policy)
    {
        var command = $"{ContractSite.PolicyOf(policy)} | holdfast policy preview -f -";
        var preview = await _previews.GetOrAdd((Node, policy), _ => new(() => site.Node.QueryAsync(command))).Value;
        Assert.Empty(preview.GetProperty("problems").EnumerateArray().Select(problem => problem.ToString()));
        return preview.GetProperty("jobs").EnumerateArray();
    }
}
