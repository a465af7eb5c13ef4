using System.Diagnostics;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Upgrades;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>The maintenance guide's procedure, for all three nodes, while a client writes.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class HardwareReplacementTests
{
    [ClusterFact]
    public Task All_nodes_are_replaced_by_planned_moves_alone_with_etcd_3_4() => ReplaceAllAsync("bookworm", "3.4");

    [ClusterFact]
    public Task All_nodes_are_replaced_by_planned_moves_alone_with_etcd_3_5() => ReplaceAllAsync("trixie", "3.5");

    private static async Task ReplaceAllAsync(string suite, string version)
    {
        var script = Path.Join(Repository.Root, "tests/Holdfast.EndToEnd.Tests/Membership/fetch-etcd.sh");
        var fetched = await TestProcess.RunAsync(new ProcessStartInfo(script, [suite]), TimeSpan.FromMinutes(5));
        var lab = new OldAndNewNodes(fetched.Succeeded().Trim());
        try
        {
            await lab.InitializeAsync();
            await ReplaceAllAsync(lab);
            Assert.Contains(
                $"etcd member ({version}.",
                (await lab.Cluster.TryCommandAsync(lab["d"], "doctor", "--json")).Output
            );
        }
        finally
        {
            await lab.DisposeAsync();
        }
    }

    private static async Task ReplaceAllAsync(ClusterFixture lab)
    {
        var steps = new Guides.Guide("maintenance.md").TakeSteps("Replace hardware");
        var ledger = new LedgerWorkload(lab);
        await ledger.StartAsync();
        List<long> incarnations = [];

        foreach (var (old, added, voters) in new[] { ("a", "d", "bcd"), ("b", "e", "cde"), ("c", "f", "def") })
        {
            await ledger.ProgressAsync();
            await lab.Cluster.JoinAsync(lab[added], through: lab[old]);
            incarnations.Add((await lab.Cluster.NodeAsync(lab[added], added)).Number("incarnation"));
            await lab[added].ShellAsync(For(old, steps[0]));
            await lab.UntilAsync(
                async () =>
                    await lab.Cluster.RoleAsync(lab[added], "ledger") is var role
                    && role.Text("state") == "online"
                    && role.Text("owner") != old,
                $"the ledger has left {old}"
            );
            var output = await lab[added].ShellAsync(For(old, steps[1]));
            await lab[old].PowerOffAsync();

            Assert.Contains($"Voters: {string.Join(", ", voters.ToCharArray())}.", output, StringComparison.Ordinal);
            await lab.VotersAsync(lab[added], voters);
        }

        await ledger.ProgressAsync();
        var history = (await lab.Cluster.QueryAsync(lab["d"], "role", "show", "ledger")).GetProperty("history");
        Assert.Empty(
            history.EnumerateArray().Select(decision => decision.Text("kind")).Except(["firstStart", "drain"])
        );
        foreach (var (name, incarnation) in "def".Zip(incarnations))
            Assert.Equal(incarnation, (await lab.Cluster.NodeAsync(lab["d"], $"{name}")).Number("incarnation"));
        await ledger.VerifyAsync();

        static string For(string node, string script) =>
            "set -e\n" + script.Replace("drain a", $"drain {node}").Replace("evict a", $"evict {node}");
    }

    private sealed class OldAndNewNodes(string etcd) : ClusterFixture(["a", "b", "c"], ["d", "e", "f"], profile: "wan")
    {
        protected override string EtcdDirectory => etcd;

        protected override async Task PrepareAsync() => await Lab.AddSharedDiskAsync("ledger", 128 << 20);
    }
}
