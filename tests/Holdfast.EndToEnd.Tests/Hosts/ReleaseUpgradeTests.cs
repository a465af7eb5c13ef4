using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <summary>The maintenance guide's way from Debian 12 to 13. It changes the hosts, so it has its own lab.</summary>
[Tier(Tier.Lab), Area(Area.Hosts)]
public sealed class ReleaseUpgradeTests(Debian12Tests.Bookworm lab) : IClassFixture<Debian12Tests.Bookworm>
{
    private const string FetchPage = "curl -fs -m 2 http://10.0.0.100/";

    private const string Upgrade = """
        echo 'deb [trusted=yes] file:/usr/local/trixie ./' >/etc/apt/sources.list
        apt-get update
        apt-get full-upgrade -y
        grep -q trixie /etc/os-release
        """;

    [RootFact]
    public async Task A_cluster_is_upgraded_one_node_at_a_time()
    {
        await lab.Hosts[0].ShellAsync("holdfast role create web --service nginx --address 10.0.0.100/24 --wait");
        foreach (var host in lab.Hosts)
        {
            await host.UntilAsync($"holdfast can-i-reboot {host.Name}");
            await host.ShellAsync($"holdfast node drain {host.Name}");
            await lab.Client.UntilAsync($"{FetchPage} | grep -vx {host.Name}");
            var owner = await lab.Client.ShellAsync(FetchPage);

            (await host.RunAsync(Upgrade, TimeSpan.FromMinutes(15))).Succeeded();
            await host.RebootAsync();

            Assert.Equal(owner, await lab.Client.ShellAsync(FetchPage));
            await host.UntilAsync($"holdfast node resume {host.Name}");
            await host.UntilAsync($"holdfast role move web --to {host.Name} --wait");
            await lab.Client.UntilAsync($"{FetchPage} | grep -x {host.Name}");
        }
    }
}
