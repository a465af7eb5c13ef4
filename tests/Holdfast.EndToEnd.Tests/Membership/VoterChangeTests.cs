using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>Three voters and a spare. Each test leaves other voters behind, so each has its own lab.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class VoterChangeTests : IAsyncLifetime
{
    private const string Etcd = "/var/lib/holdfast/etcd";

    private readonly FourNodes _lab = new();

    private LabCluster Cluster => _lab.Cluster;

    private (LabHost A, LabHost B, LabHost C, LabHost D) Hosts => (_lab["a"], _lab["b"], _lab["c"], _lab["d"]);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClusterFact]
    public async Task A_failed_voter_is_replaced_and_returns_as_an_ordinary_member()
    {
        var (a, b, c, _) = Hosts;
        await Cluster.RefusedAsync(b, 2, "voters.invalid", "cluster", "voters", "4");
        await Cluster.CommandAsync(b, "cluster", "voters", "--replace-after", "1m");

        await a.PowerOffAsync();

        await _lab.SaysAsync(b, "passes its vote to d");
        await Task.Delay(TimeSpan.FromSeconds(45), TimeProvider.System);
        Assert.Equal("abc", VoterLab.VotersIn(await Cluster.SeeAsync(b, "cluster")));
        await _lab.VotersAsync(b, "bcd");

        await a.PowerOnAsync();
        await _lab.UpAsync(a);
        await _lab.WithoutMemberAsync(a);

        // The founder votes again, with a new member of the same store.
        await Cluster.CommandAsync(b, "node", "evict", "c", "--yes");
        await c.PowerOffAsync();
        await _lab.VotersAsync(a, "abd");
        await b.PowerOffAsync();
        await Cluster.ApplyAsync(a, Declarations.Sleeping("served"));
        await _lab.OnlineAsync("served", asked: a);
    }

    [ClusterFact]
    public async Task An_excluded_voter_keeps_its_roles_and_a_node_that_was_away_finds_the_new_voters()
    {
        var (a, b, _, d) = Hosts;
        await Cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.101", more: "preferred-owners: [a]"));
        await _lab.OnlineAsync("beat", a);

        await Cluster.CommandAsync(b, "node", "set", "a", "vote=never");

        await _lab.VotersAsync(d, "bcd");
        await _lab.WithoutMemberAsync(a);
        await _lab.RenewedAsync(a);
        Assert.Single(_lab.Beats("beat").RequireOneAtATime());

        // As if every voter that it knew had been replaced.
        await a.StopProductAsync();
        await a.ShellAsync(
            """perl -0pi -e 's/"voters": \[.*?\]/"voters": ["10.77.0.99"]/s or die' /var/lib/holdfast/node.json"""
        );
        a.StartProduct();
        await _lab.UpAsync(a);
    }

    [ClusterFact]
    public async Task An_eviction_that_would_cost_the_quorum_is_refused_but_a_revocation_is_not()
    {
        var (a, b, c, d) = Hosts;
        await Cluster.CommandAsync(a, "node", "set", "d", "vote=never");
        await c.PowerOffAsync();
        await _lab.SaysAsync(a, "c is down");

        await Cluster.RefusedAsync(a, 4, "node.needed-for-quorum", "node", "evict", "b", "--dry-run");
        var refusal = await Cluster.RefusedAsync(a, 4, "node.needed-for-quorum", "node", "evict", "b", "--yes");
        Assert.Contains("repair or evict c", refusal, StringComparison.Ordinal);

        await Cluster.RefusedAsync(a, 4, "node.revoked-still-votes", "node", "revoke", "b", "--yes");
        Assert.Contains(" 403 ", await AskAsync(b, a, 7443, "/v1/peer/events?limit=1"), StringComparison.Ordinal);
        await _lab.SaysAsync(a, "can still read and change the cluster store");

        await Cluster.CommandAsync(a, "node", "set", "d", "vote=none");
        foreach (var voter in (LabHost[])[a, d])
        {
            await _lab.UntilAsync(
                async () =>
                    (await AskAsync(a, voter, 2379, "/version")).Contains(" 200 ", StringComparison.Ordinal)
                    && !(await AskAsync(b, voter, 2379, "/version")).Contains(" 200 ", StringComparison.Ordinal),
                $"etcd on {voter.Name} refuses b"
            );
        }

        await b.PowerOffAsync();
        await Cluster.CommandAsync(a, "node", "evict", "c", "--yes");
        await _lab.VotersAsync(a, "ad");
    }

    [ClusterFact]
    public async Task The_last_voter_is_not_evicted_while_no_node_can_take_its_vote()
    {
        var (a, _, _, d) = Hosts;
        await d.ShellAsync("mount --bind /bin/false /usr/bin/etcd");
        await Cluster.CommandAsync(d, "node", "evict", "c", "--yes");
        await Cluster.CommandAsync(d, "node", "evict", "b", "--yes");

        var refusal = await Cluster.RefusedAsync(d, 4, "node.needed-for-quorum", "node", "evict", "a", "--yes");

        Assert.Contains("Node d cannot vote", refusal, StringComparison.Ordinal);
        await Cluster.RefusedAsync(d, 4, "node.needed-for-quorum", "node", "revoke", "a", "--yes");
        await _lab.SaysAsync(d, "The cluster has one voter");
        Assert.Contains(
            "Node d cannot vote",
            await Cluster.CommandAsync(d, "cluster", "voters"),
            StringComparison.Ordinal
        );

        await d.ShellAsync("umount --lazy /usr/bin/etcd");
        await _lab.VotersAsync(d, "ad");
        await Cluster.CommandAsync(d, "node", "evict", "a", "--yes");
        await a.PowerOffAsync();
        await _lab.VotersAsync(d, "d");
    }

    [ClusterFact]
    public async Task A_damaged_member_names_the_recovery_without_a_majority_and_heals_with_one()
    {
        var (a, b, c, _) = Hosts;
        await Cluster.CommandAsync(a, "node", "set", "d", "vote=never");
        await c.PowerOffAsync();
        await a.StopProductAsync();
        await a.ShellAsync($"dd if=/dev/urandom of={Etcd}/member/snap/db bs=4096 count=4 conv=notrunc 2>&1");
        var damaged = await a.ShellAsync($"md5sum <{Etcd}/member/snap/db");
        a.StartProduct();

        await _lab.SaysAsync(a, "cluster recover --from");
        await c.PowerOnAsync();

        await _lab.UntilAsync(
            async () => (await a.ShellAsync($"cat {Etcd}/damaged-*/snap/db | md5sum")) == damaged,
            "the damaged data is kept"
        );
        await _lab.VotersAsync(b, "abc");
        await b.PowerOffAsync();
        await Cluster.ApplyAsync(a, Declarations.Sleeping("served"));
        await _lab.OnlineAsync("served", asked: a);
    }

    [ClusterFact]
    public async Task A_node_that_never_voted_recovers_from_a_backup_and_the_old_voters_stay_out()
    {
        var (a, b, c, d) = Hosts;
        await Cluster.ApplyAsync(a, Declarations.Sleeping("kept"));
        await _lab.OnlineAsync("kept");
        await Cluster.CommandAsync(d, "cluster", "backup", "/srv/office.backup");
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());
        Assert.Contains("--from", await Cluster.RefusedAsync(d, 4, "recover.no-member", "cluster", "recover", "--yes"));

        await Cluster.CommandAsync(d, "cluster", "recover", "--from", "/srv/office.backup", "--yes");

        await _lab.OnlineAsync("kept", d, asked: d);
        await _lab.VotersAsync(d, "d");
        await Task.WhenAll(a.PowerOnAsync(), b.PowerOnAsync());
        foreach (var host in (LabHost[])[a, b])
            await Safety.CheckAsync(() => _lab.SaysAsync(host, "node.left-behind"));
    }

    [ClusterFact]
    public async Task A_node_that_joined_after_the_backup_recovers_and_another_survivor_follows()
    {
        var (a, b, c, d) = Hosts;
        var e = _lab.Spare;
        await Cluster.CommandAsync(a, "cluster", "voters", "3");
        await Cluster.CommandAsync(a, "cluster", "backup", "/opt/beats/office.backup");
        await Cluster.JoinAsync(e, through: a);
        await _lab.SaysAsync(d, e.Address);
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());

        await Cluster.CommandAsync(e, "cluster", "recover", "--from", "/opt/beats/office.backup", "--yes");

        await _lab.VotersAsync(d, "de");
    }

    private static Task<string> AskAsync(LabHost from, LabHost asked, int port, string path) =>
        from.ShellAsync(
            $"""
            cd /var/lib/holdfast/trust
            curl -ski -m 5 --http1.1 --cert node.crt --key node.key 'https://{asked.Address}:{port}{path}' | head -1
            """
        );

    private sealed class FourNodes() : ClusterFixture(["a", "b", "c", "d"], ["e"], profile: "wan");
}
