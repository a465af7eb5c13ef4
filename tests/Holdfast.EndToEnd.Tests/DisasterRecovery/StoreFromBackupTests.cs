using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>What the nodes of a recovered site do at their first boot, without the virtual machines.</summary>
[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed class StoreFromBackupTests(ThreePatientNodes lab) : IClassFixture<ThreePatientNodes>
{
    // Only the state directory survives a power cut, and clearing it spares hidden files.
    private const string Backup = "/var/lib/holdfast/.backup";
    private const string Fingerprint = "sha256sum </var/lib/holdfast/trust/node.crt";

    private static readonly string[] Recover = ["cluster", "recover", "--from", Backup, "--yes"];

    [ClusterFact]
    public async Task A_voter_without_a_copy_recovers_from_a_backup_and_a_replaced_node_is_left_behind()
    {
        var (a, b, c, cluster) = (lab["a"], lab["b"], lab["c"], lab.Cluster);
        await cluster.ApplyAsync(a, Declarations.Sleeping("kept"));
        await lab.OnlineAsync("kept");
        await cluster.CommandAsync(a, "cluster", "backup", Backup);
        await cluster.RefusedAsync(a, 4, "recover.not-needed", Recover);
        var token = await cluster.TokenAsync(a); // The backup does not have it.
        var certificate = await a.ShellAsync($"sync -f {Backup}; {Fingerprint}");
        await b.StopProductAsync();
        await b.ShellAsync("cd /var/lib/holdfast; mkdir .original; cp -a * .original; sync -f .");
        await Task.WhenAll(a.PowerOffAsync(), b.PowerOffAsync(), c.PowerOffAsync());
        await a.PowerOnAsync();
        await ReplaceStateAsync(a, "rm -r /var/lib/holdfast/etcd/*; head -c 32 /dev/zero | base64 >/srv/other.key");

        await cluster.RefusedAsync(a, 4, "recover.backup-unusable", [.. Recover, "--cluster-key", "/srv/other.key"]);
        await a.ShellAsync($"for node in a b; do echo $node {token} >/srv/$node.tokens; done");
        await cluster.RefusedAsync(a, 4, "recover.backup-unusable", [.. Recover, "--replacements=/srv/a.tokens"]);
        var result = await cluster.CommandAsync(a, [.. Recover, "--replacements=/srv/b.tokens"]);
        Assert.Contains("b and c are evicted", result, StringComparison.Ordinal);

        await lab.OnlineAsync("kept", a, asked: a);
        Assert.NotEqual(certificate, await a.ShellAsync(Fingerprint));

        // The replacement joins as b. Then the original returns, and finds its name among the members.
        await b.PowerOnAsync();
        await lab.ClearAsync(b);
        await cluster.CommandAsync(b, "node", "join", "--token", token, "--address", b.Address, "--node", "b");
        await c.PowerOnAsync();
        await lab.ClearAsync(c);
        await cluster.CommandAsync(
            c,
            "node",
            "join",
            "--token",
            await cluster.TokenAsync(a),
            "--address",
            c.Address,
            "--node",
            "c"
        );
        await lab.AllUpAsync();
        await ReplaceStateAsync(b, "cd /var/lib/holdfast; rm -r *; cp -a .original/* .");

        await lab.UntilSafeAsync(
            async () =>
                (await cluster.TryCommandAsync(b, "cluster", "status")).Output.Contains(
                    "[node.left-behind]",
                    StringComparison.Ordinal
                ),
            "the original b knows that it was left behind"
        );
    }

    private async Task ReplaceStateAsync(LabHost host, string script)
    {
        await host.StopProductAsync();
        await host.ShellAsync(script);
        host.StartProduct();
        await lab.AgentAnswersAsync(host);
    }
}
