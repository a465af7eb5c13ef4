using Holdfast.EndToEnd.Tests.Databases;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>A replicated database on all nodes, whose client inserts rows at its virtual address.</summary>
internal sealed class DatabaseWorkload(ClusterFixture lab) : Workload(lab, "orders")
{
    private readonly ReplicatedDatabase _database = new(lab, "orders", "10.77.0.182", "a, b, c");
    private string? _copies;

    public override async Task StartAsync()
    {
        await _database.ApplyAsync();
        await _database.HealthyAsync();
        await _database.SqlAsync("CREATE TABLE orders (id int PRIMARY KEY)");
        _copies = await ReadCopyIdsAsync();
        StartClient(
            $"psql -Xqw 'host={_database.Address} user=postgres connect_timeout=2 tcp_user_timeout=3000' "
                + "-c \"INSERT INTO orders VALUES ($n)\" 2>/dev/null"
        );
    }

    public override async Task ProgressAsync()
    {
        await _database.HealthyAsync();
        await base.ProgressAsync();
    }

    public override async Task VerifyAsync()
    {
        const string Select = "SELECT id FROM orders ORDER BY id";
        await StopClientAsync();
        var rows = await _database.SqlAsync(Select);
        RequireAcknowledgedIn(rows, "The primary");
        foreach (var host in Lab.Cluster.Hosts)
        {
            await Wait.ForDataAsync(
                async () => (await _database.TrySqlAsync(Select, host)).Output.Trim() == rows,
                $"the primary's rows on {host.Name}",
                ClusterFixture.Limit
            );
        }

        Assert.Equal(_copies, await ReadCopyIdsAsync());
    }

    /// <summary>Reads each member's copy ID, which changes if it is rewound or cloned again.</summary>
    private async Task<string> ReadCopyIdsAsync() =>
        string.Concat(
            await Task.WhenAll(
                Lab.Cluster.Hosts.Select(host =>
                    host.ShellAsync($"grep copyId {_database.DataDirectory}/holdfast_member.json")
                )
            )
        );
}
