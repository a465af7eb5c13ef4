using Xunit;

namespace Holdfast.EndToEnd.Tests.Hosts;

/// <content>Firewalls, load balancers and etcd members that do not work.</content>
public abstract partial class DebianHostTests
{
    private const string IsStoreHealthy = "holdfast cluster status --json | grep '\"store\": *\"ok\"'";

    [RootFact]
    public async Task The_cluster_works_behind_the_shipped_firewall_rules()
    {
        try
        {
            await A.ShellAsync("nft -f /usr/share/holdfast/firewall/nftables.conf");
            await B.ShellAsync($"apt-get install -y ufw; {PrintGuideBlock("sh")} | bash -e");
            await OnAllAsync("ss --kill --tcp '( dport = :2379 or dport = :2380 or dport = :7443 )'");

            foreach (var host in Hosts)
                await host.UntilAsync($"holdfast cluster token && {IsStoreHealthy}");
            await C.UntilAsync($"curl -ksm 5 https://{A.Address}:7400 && curl -ksm 5 https://{B.Address}:7400");
        }
        finally
        {
            await B.RunAsync("ufw disable");
            await OnAllAsync("nft flush ruleset");
        }
    }

    [RootFact]
    public async Task Raft_streams_that_a_firewall_drops_are_replaced()
    {
        try
        {
            await OnAllAsync(
                """
                ports=$(ss -Htn state established dport = :2380 | awk '{ sub(".*:", "", $3); print $3 }' | paste -sd,)
                nft "table inet lab { chain input { type filter hook input priority 0; tcp dport { $ports } drop; }; }"
                """
            );

            if (Lab.Suite != "bookworm") // etcd 3.4 closes them itself.
                await A.UntilAsync("grep 'etcd.streams-silent.*were closed' /var/lib/holdfast/events.jsonl");
            await A.UntilAsync($"holdfast cluster token && {IsStoreHealthy}");
        }
        finally
        {
            await OnAllAsync("nft flush ruleset");
        }
    }

    [RootFact]
    public async Task A_node_that_is_up_does_not_vote_while_its_etcd_keeps_exiting()
    {
        try
        {
            await C.ShellAsync("etcd=$(pidof etcd); mount --bind /bin/false /usr/bin/etcd; kill -9 $etcd");

            await A.UntilAsync("holdfast node list | grep '^c .*not voting'");
            Assert.Contains("quorum is lost", (await A.RunAsync("holdfast can-i-reboot b --json")).Output);
            Assert.DoesNotContain("can lose 1 more", (await A.RunAsync("holdfast doctor --json")).Output);
            (await A.RunAsync("holdfast cluster authority replace")).FailedWith("etcd.not-voting");
        }
        finally
        {
            await C.RunAsync("umount --lazy /usr/bin/etcd");
        }

        await A.UntilAsync(IsStoreHealthy);
    }

    [RootFact]
    public async Task A_node_whose_disk_is_full_says_so_also_after_a_restart()
    {
        const string saysSo = "holdfast cluster status 2>&1 | grep 'disk of node c is full'";
        await C.ShellAsync(
            """
            systemctl stop holdfast
            mv /var/lib/holdfast state
            mount --mkdir -t tmpfs -o size=400m state /var/lib/holdfast
            cp -a state/. /var/lib/holdfast
            systemctl start holdfast
            """
        );
        try
        {
            await C.UntilAsync(IsStoreHealthy);
            await C.RunAsync("cat /dev/zero >/var/lib/holdfast/filler");
            await C.UntilAsync(saysSo);

            await C.RunAsync("systemctl stop holdfast; cat /dev/zero >>/var/lib/holdfast/filler");
            await C.ShellAsync("systemctl start holdfast");
            await C.UntilAsync(saysSo);

            await C.ShellAsync("rm /var/lib/holdfast/filler");
            await C.UntilAsync($"{IsStoreHealthy} && ! {saysSo}");
        }
        finally
        {
            await C.ShellAsync(
                """
                systemctl stop holdfast
                rm -rf state /var/lib/holdfast/filler
                cp -a /var/lib/holdfast state
                umount --lazy /var/lib/holdfast
                mv -T state /var/lib/holdfast
                systemctl start holdfast
                """
            );
        }
    }

    [RootFact]
    public async Task The_load_balancer_of_the_guide_follows_the_role()
    {
        await ApplyAsync(await A.ShellAsync(PrintGuideBlock("yaml")));
        try
        {
            await C.ShellAsync(
                $"""
                apt-get install -y haproxy
                {PrintGuideBlock("haproxy")} >/etc/haproxy/haproxy.cfg
                systemctl restart haproxy
                """
            );
            var states = await OnAllAsync("systemctl show -P ActiveState nginx");
            foreach (var owner in Hosts.Where((_, index) => states[index] != "active"))
            {
                await A.ShellAsync($"holdfast role move web --to {owner.Name} --wait");
                await Client.UntilAsync($"curl -fsm 2 http://{C.Address}:8080/ | grep -x {owner.Name}");
            }
        }
        finally
        {
            await C.RunAsync("systemctl disable --now haproxy");
        }
    }

    private static string PrintGuideBlock(string language) =>
        $"sed '1,/```{language}$/d; /```/,$d; s/^   //' /mnt/checkout/docs/guides/firewalls-and-clouds.md";
}
