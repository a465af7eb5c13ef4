using Holdfast.EndToEnd.Tests.Labs;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Runs the jobs of the fleet machine, and the tasks of its vault on the fleet server.</summary>
internal sealed class FleetJobs(ContractSite site) : IItemJobs
{
    public Shell Source => site.Machine with { Vault = "eval \"$(holdfast fleet env)\"" };

    public string VaultDirectory => "/srv/fleet/machines/web/vault";

    // The server's minimum-retention is at least an hour.
    public bool CanExpire => false;

    public Shell CopyIn(string vault) =>
        site.Machine with
        {
            Vault = $"{Shell.SheetOf(vault)}; HOLDFAST_VAULT+=/fleet/web",
        };

    public Func<ItemDriver, Task> BackUp() => ForAll(BackUpAsync());

    public Task SaveLogAsync(ItemDriver item) => throw new NotSupportedException("Fleet items have no log jobs.");

    public Func<ItemDriver, Task> Copy(string vault) => ForAll(site.Node.RunAsync("holdfast fleet copy web"));

    public Func<ItemDriver, Task> Prune() => ForAll(site.Node.RunAsync("holdfast fleet prune web --yes"));

    public Task TestRestoreAsync(ItemDriver item) => throw new NotSupportedException("No command tests a restore.");

    public Task HealAsync() => site.Node.RunAsync("holdfast fleet check web");

    public async Task<string> FindSnapshotAsync(ItemDriver item) =>
        (await site.Node.QueryAsync("retry holdfast fleet snapshots web"))
            .GetProperty("snapshots")
            .EnumerateArray()
            .First(one => one.Text("job").StartsWith(item.Key, StringComparison.Ordinal))
            .Text("id");

    public Task ContinueAsync(ItemDriver item, bool resume) => site.Node.RunAsync("retry holdfast fleet show web");

    private static Func<ItemDriver, Task> ForAll(Task task) => _ => task;

    private async Task BackUpAsync()
    {
        await site.Node.RunAsync("retry holdfast fleet backup web");
        await site.Machine.RunAsync("holdfast fleet run");
    }
}
