using System.Text.Json;
using Holdfast.Demo.Orders;
using Holdfast.Demo.RestorePoints;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using Holdfast.Lab.Probing;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>
/// A policy backs up PostgreSQL, MariaDB, SQLite and a VM while they write, move and lose power. Every snapshot whose
/// job succeeded is then recovered and checked.
/// </summary>
internal sealed class RestorePointsScenario : IScenario
{
    public string Name => "restore-points";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var data = await site.Lab.AddSharedDiskAsync(DatabaseWriter.DataDisk, 128 << 20);
        var wal = await site.Lab.AddSharedDiskAsync(DatabaseWriter.WalDisk, 64 << 20);
        await site.Lab.AddSharedDiskAsync(GuestWriter.Volume, 192 << 20);
        await site.Lab.AddSharedDiskAsync(ShopRole.Name, 192 << 20);

        // An emulated guest and four backups can keep a small machine too busy for short leases.
        var cluster = await site.CreateClusterAsync(profile: "standard", management: "10.77.0.200/24");
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        using var observer = new Observer(site.Lab);
        observer.Assign(DatabaseWriter.Name, DatabaseWriter.Server.Address);
        observer.Assign(DatabaseWriter.Name, data);
        observer.Assign(DatabaseWriter.Name, wal);

        site.Say("Starting a VM with two disks, PostgreSQL with its data and WAL on two disks, MariaDB and SQLite…");
        await GuestWriter.CreateAsync(site, cluster, a);
        await DatabaseWriter.CreateAsync(cluster, a);
        await ShopRole.CreateAsync(cluster, a);
        var client = new OrdersClient(site.Lab.Client.Network, DatabaseWriter.Server);
        var guest = new GuestWriter();
        PolicyBackups[] backups;
        TimeSpan outage;
        using (client)
        {
            await AwaitRecordsAsync();
            site.Say("All write numbered records. Applying the policy…");
            await PolicyBackups.ApplyPolicyAsync(cluster, a, items: ShopRole.PolicyItems);
            backups =
            [
                await PolicyBackups.FindAsync(cluster, a, new DatabaseWriter(cluster, client)),
                await PolicyBackups.FindAsync(cluster, a, guest),
                await PolicyBackups.FindAsync(cluster, a, new MariaDbWriter()),
                await PolicyBackups.FindAsync(cluster, a, new SqliteWriter()),
            ];
            await MoveAsync(cluster, a, b, DatabaseWriter.Name, GuestWriter.Name, ShopRole.Name);
            await CheckCoverageAsync(a, consistency: null);
            await BackUpAsync("Backing up all four…");
            await CheckCoverageAsync(a, consistency: "application");
            await BackUpAsync("Backing up all four, while they and the VM's volume move to c…", () =>
                MoveAsync(cluster, a, c, DatabaseWriter.Name, GuestWriter.Name, GuestWriter.Volume, ShopRole.Name)
            );
            await BackUpAsync("Backing up all four…");
            var cut = BootClock.Now;
            await BackUpAsync("Backing up all four, while c loses power…", c.PowerOffAsync);
            await BackUpAsync("Backing up all four…");
            outage = Outage.Longest(client.Commits, cut, BootClock.Now)!.Value.Duration;
        }

        var lost = (await client.FindLostAsync()).Count;
        var doubleActive = observer.DoubleActive(DatabaseWriter.Name);
        var recovered = 0;
        foreach (var each in backups)
        {
            await each.PauseAsync();
            await cluster.CommandAsync(a, "role", "stop", each.Writer.Role, "--wait");
        }

        foreach (var each in backups)
            recovered += await RecoverAllAsync(site, a, each);

        await cluster.CommandAsync(a, "role", "start", GuestWriter.Name, "--wait");
        await guest.AwaitRecordsAsync(a);
        site.Say($"All {recovered} snapshots are intact, and the recovered guest boots and writes.");
        return new(outage, lost, doubleActive)
        {
            Figures = new Dictionary<string, double> { ["snapshots"] = recovered },
        };

        async Task AwaitRecordsAsync()
        {
            await AnsweredAsync(() => client.Commits);
            await ShopRole.AwaitRecordsAsync(a);
            await guest.AwaitRecordsAsync(a);
        }

        // A run may fail because of a fault, if it says so.
        async Task BackUpAsync(string step, Func<Task>? fault = null)
        {
            await AwaitRecordsAsync();
            site.Say(step);
            await Task.WhenAll(backups.Select(each => each.BeginAsync()));
            if (fault is not null)
                await fault();
            foreach (var each in backups)
            {
                var (succeeded, description) = await each.EndAsync();
                site.Say($"  {description}");
                Check(succeeded || fault is not null, "a backup failed without a fault");
            }
        }
    }

    /// <param name="consistency">That of the database's and the VM's restore points; null for none.</param>
    private static async Task CheckCoverageAsync(LabHost host, string? consistency)
    {
        // The machines have no backup, so there are always gaps.
        var report = await ShellAsync(host, "holdfast coverage --json || test $? = 4");
        var items = JsonElement.Parse(report).GetProperty("items").EnumerateArray();
        foreach (var id in (string[])[$"database:{DatabaseWriter.Name}", $"vm:{GuestWriter.Name}"])
        {
            var item = items.Single(item => item.GetProperty("id").GetString() == id);
            Check(item.GetProperty("consistency").GetString() == consistency, $"unexpected coverage: {item}");
        }
    }

    private static Task MoveAsync(LabCluster cluster, LabHost asked, LabHost target, params string[] roles) =>
        Task.WhenAll(
            roles.Select(async role =>
            {
                if (await cluster.WaitOnlineAsync(role, asked: asked) != target)
                    await ShellAsync(asked, $"holdfast role move {role} --to {target.Name} --wait --timeout 2m");
            })
        );

    private static async Task<int> RecoverAllAsync(ScenarioSite site, LabHost host, PolicyBackups backups)
    {
        var snapshots = await backups.ListSucceededAsync();
        foreach (var (snapshot, acknowledged) in snapshots)
        {
            var recover = backups.Writer.RecoveryCommand(snapshot[..8]);
            site.Say(recover);
            await ShellAsync(host, recover);
            var last = await backups.Writer.CheckRecoveredAsync(host);
            Check(last >= acknowledged, $"it ends at record {last}, but {acknowledged} was there before its backup");
            site.Say($"  No damage. The records are in order up to {last}.");
        }

        return snapshots.Count;
    }
}
