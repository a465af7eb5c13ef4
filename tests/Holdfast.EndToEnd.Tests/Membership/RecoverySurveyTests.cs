using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Membership;

/// <summary>A recovery respects what the surviving nodes know (ADR 179). Each test has its own lab.</summary>
[Tier(Tier.Lab), Area(Area.Membership)]
public sealed class RecoverySurveyTests : IAsyncLifetime
{
    private const string Backup = "/opt/beats/office.backup";
    private const string Key = "/var/lib/holdfast/trust/cluster.key";

    private static readonly string[] FromBackup = ["cluster", "recover", "--from", Backup, "--yes"];

    private readonly FourNodes _lab = new();

    private LabCluster Cluster => _lab.Cluster;

    private (LabHost A, LabHost B, LabHost C, LabHost D) Hosts => (_lab["a"], _lab["b"], _lab["c"], _lab["d"]);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClusterFact]
    public async Task A_stale_copy_or_backup_is_refused_while_a_newer_copy_is_reachable()
    {
        var (a, b, c, d) = Hosts;
        await Cluster.CommandAsync(a, "cluster", "backup", Backup);
        await c.PowerOffAsync();
        await Cluster.CommandAsync(a, "node", "set", "c", "vote=never");
        await _lab.VotersAsync(a, "abd");
        await Cluster.ApplyAsync(a, Declarations.Sleeping("later"));
        await _lab.OnlineAsync("later", asked: d);
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync());
        await c.PowerOnAsync();
        await _lab.AgentAnswersAsync(c);

        await RefusedForDAsync("cluster", "recover", "--dry-run");
        await RefusedForDAsync(FromBackup);

        // After a restart without quorum, d's etcd member answers nothing.
        await RestartAsync(d);
        await RefusedForDAsync("cluster", "recover", "--yes");

        Assert.Contains("a, b", await Cluster.CommandAsync(d, "cluster", "recover", "--dry-run"));
        Assert.Contains("(revision ", await Cluster.CommandAsync(d, "cluster", "recover", "--yes"));
        await _lab.OnlineAsync("later", asked: d);

        async Task RefusedForDAsync(params string[] command) =>
            Assert.Contains("Node d has a copy", await Cluster.RefusedAsync(c, 4, "recover.newer-copy", command));
    }

    [ClusterFact]
    public async Task An_older_backup_brings_back_neither_a_revoked_node_nor_its_cluster_key()
    {
        var (a, b, c, d) = Hosts;
        var e = await JoinSpareAsync();
        await Cluster.CommandAsync(a, "cluster", "backup", Backup);
        var oldKey = await d.ShellAsync($"tee /opt/beats/old.key <{Key}");
        await e.PowerOffAsync();
        await Cluster.CommandAsync(a, "node", "revoke", "e", "--yes");
        await _lab.UntilAsync(
            async () =>
                await d.ShellAsync($"test -e /var/lib/holdfast/trust/revoked.crl && cat {Key} || echo")
                    is { Length: > 9 } now
                && now != oldKey,
            "d knows of the revocation"
        );
        var key = await d.ShellAsync($"cat {Key}");
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());
        await RestartAsync(d);

        await Cluster.RefusedAsync(d, 4, "recover.backup-unusable", [.. FromBackup, "--dry-run"]);
        var result = await Cluster.CommandAsync(d, [.. FromBackup, "--cluster-key", "/opt/beats/old.key"]);

        Assert.Contains("a, b and c are evicted", result);
        Assert.Contains("not readmitted: e.", result);
        await _lab.VotersAsync(d, "d");
        Assert.Equal(key, await d.ShellAsync($"cat {Key}"));
        await Cluster.CommandAsync(d, "node", "renew-certificate", "d"); // The CA's key opens with that key.
        await e.PowerOnAsync();
        await Safety.CheckAsync(() => _lab.SaysAsync(e, "Node e was evicted"));
    }

    [ClusterFact]
    public async Task Of_two_survivors_only_the_first_recovers()
    {
        var (a, b, c, d) = Hosts;
        var e = await JoinSpareAsync();
        await Cluster.CommandAsync(a, "cluster", "backup", Backup);
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());

        var first = Cluster.CommandAsync(d, FromBackup);
        await Task.Delay(TimeSpan.FromSeconds(4), TimeProvider.System);
        var refusal = await Cluster.RefusedAsync(e, 4, "recover.elsewhere", FromBackup);

        Assert.Contains("Node d is already recovering", refusal);
        Assert.Contains("Admitted by the backup: e.", await first);
        await _lab.VotersAsync(e, "de");
    }

    [ClusterFact]
    public async Task A_member_that_joined_after_the_backup_is_named_and_told()
    {
        var (a, b, c, d) = Hosts;
        await Cluster.CommandAsync(a, "cluster", "backup", Backup);
        var e = await JoinSpareAsync();
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());

        Assert.Contains("must join again: e.", await Cluster.CommandAsync(d, FromBackup));

        await _lab.SaysAsync(e, "was recovered without node e");
        await Cluster.RefusedAsync(e, 4, "recover.elsewhere", FromBackup);
    }

    private async Task<LabHost> JoinSpareAsync()
    {
        var (a, _, _, d) = Hosts;
        await Cluster.CommandAsync(a, "cluster", "voters", "3");
        await Cluster.JoinAsync(_lab.Spare, through: a);
        await _lab.UpAsync(_lab.Spare);
        await _lab.SaysAsync(d, _lab.Spare.Address);
        return _lab.Spare;
    }

    private async Task RestartAsync(LabHost host)
    {
        await host.ShellAsync("sync -f /var/lib/holdfast");
        await host.PowerOffAsync();
        await host.PowerOnAsync();
        await _lab.UntilAsync(
            async () => (await host.LookAsync("agent"))?.Text("state") == "no-quorum",
            $"{host.Name} has started"
        );
    }

    private sealed class FourNodes() : ClusterFixture(["a", "b", "c", "d"], ["e"], profile: "wan");
}
