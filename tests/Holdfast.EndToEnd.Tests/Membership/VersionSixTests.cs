using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>A cluster whose nodes, store and roles have addresses of IPv6 only.</summary>
[Tier(Tier.Lab), Area(Area.Cluster)]
public sealed class VersionSixTests(ThreeNodesOfVersion6 lab) : IClassFixture<ThreeNodesOfVersion6>
{
    private const string Address = "fd77::100";

    private LabHost A => lab["a"];

    private LabHost B => lab["b"];

    private LabCluster Cluster => lab.Cluster;

    [ClusterFact]
    public async Task Its_nodes_join_take_over_come_back_and_are_put_out()
    {
        await lab.AllUpAsync();
        await Cluster.ApplyAsync(A, $$"""
            roles:
              six:
                preferred-owners: [b]
                failback: never
                resources:
                  address: { type: ip-address, address: {{Address}}/64 }
                  service: { type: process, command: [/usr/bin/sleep, infinity], user: nobody, depends-on: [address] }
            """);
        await lab.OnlineAsync("six", B);
        Assert.True(await B.HasAddressAsync(Address));
        Assert.Contains($"src {B.Address} ", await B.ShellAsync("ip -6 route get fd77::101"), StringComparison.Ordinal); // Of all addresses, the role's has the longest prefix in common with this one.
        Assert.Equal(0, (await A.RunAsync(["bash", "-c", $"(: </dev/tcp/{Address}/1) 2>&1 | grep -q refused"], ClusterFixture.Limit)).ExitCode);

        await B.PowerOffAsync();
        await lab.UntilAsync(async () => await A.HasAddressAsync(Address) || await lab["c"].HasAddressAsync(Address), "another node has the address");
        await B.PowerOnAsync();
        await lab.AllUpAsync();

        await Cluster.CommandAsync(A, "node", "evict", "c", "--yes");
        await lab.OnlineAsync("six");
        await lab.UntilAsync(async () => (await Cluster.QueryAsync(A, "node", "list")).GetArrayLength() == 2, "c is gone");
        Assert.DoesNotContain("etcd.connections-left", await Cluster.CommandAsync(A, "events", "--limit", "200"), StringComparison.Ordinal); // Revoked connections are told by address.
    }
}
