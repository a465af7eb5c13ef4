using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Volumes;

/// <summary>Three members with the management service and a shared disk.</summary>
public sealed class ThreeManagedNodesWithDisk() : ClusterFixture(["a", "b", "c"], profile: "wan")
{
    protected override Task PrepareAsync()
    {
        Management = $"{ThreeManagedNodes.Address}/24";
        return Lab.AddSharedDiskAsync("orders", 128 << 20);
    }
}

[Slow]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VolumePolicyTests(ThreeManagedNodesWithDisk lab) : IClassFixture<ThreeManagedNodesWithDisk>
{
    private const string Vault = "--vault /opt/beats/vault --password-file /opt/beats/key";

    private LabCluster Cluster => lab.Cluster;

    [ClusterFact]
    public async Task A_policy_keeps_one_chain_when_a_disk_becomes_a_volume_and_when_that_moves()
    {
        var (a, volume) = (lab["a"], new LabVolume(lab));
        await Cluster.ApplyAsync(
            a,
            $$"""
            roles:
              {{LabVolume.Name}}:
                preferred-owners: [a]
                resources:
                  disk: { type: disk, device: {{LabVolume.Device}}, fence: lease, target: {{LabVolume.Path}} }
            """
        );
        await lab.OnlineAsync(LabVolume.Name, a);
        await a.ShellAsync(
            $"head -c 8M /dev/urandom >{LabVolume.Path}/large; echo secret >/opt/beats/key; holdfast vault init {Vault}"
        );
        await lab.UntilAsync(
            async () => await Cluster.TryQueryAsync(a, "policy", "list") is not null,
            "the management service answers"
        );
        await a.ShellAsync("holdfast vault set office location=/opt/beats/vault passwordFile=/opt/beats/key");
        await Cluster.ApplyAsync(
            a,
            """
            kind: Policy
            name: gold
            user: root
            items: [{ shared-volume: "*" }]
            vaults: [office]
            schedule: on-demand
            """
        );
        await lab.UntilAsync(async () => (await JobsAsync()).Length > 0, "the policy has a job");
        var job = Assert.Single(await JobsAsync());
        Assert.Equal(0, (await BackUpAsync(job, "a")).Number("incremental"));

        await Cluster.CommandAsync(a, "role", "stop", LabVolume.Name, "--wait");
        await Cluster.ApplyAsync(a, LabVolume.Declaration());
        await Cluster.CommandAsync(a, "role", "start", LabVolume.Name);
        await volume.UntilAsync("a=attached b=online c=online");
        var converted = await BackUpAsync(job, "a");
        await volume.MoveAsync("c");
        var moved = await BackUpAsync(job, "c");

        Assert.All([converted, moved], figures =>
        {
            Assert.Equal(1, figures.Number("incremental"));
            Assert.InRange(figures.Number("bytesAdded"), 1, 1 << 20);
        });
        Assert.Equal([job], await JobsAsync());
        Assert.Equal(
            await a.ShellAsync($"sha256sum <{LabVolume.Path}/large"),
            await a.ShellAsync($"holdfast dump latest {LabVolume.Path}/large {Vault} | sha256sum")
        );
    }

    private async Task<string[]> JobsAsync() =>
        (await lab["a"].ShellAsync("holdfast job list | awk '/^gold-/ && $2 == \"backup\" { print $1 }'")).Split('\n')[
            ..^1
        ];

    /// <summary>Changes a file, runs the job where it is expected, and returns the run's figures.</summary>
    private async Task<JsonElement> BackUpAsync(string job, string node)
    {
        await lab["a"].ShellAsync($"echo {node} >>{LabVolume.Path}/small");
        await lab.OnlineAsync(job, lab[node]);
        await Cluster.CommandAsync(lab["a"], "job", "run", job, "--wait");
        var run = (await Cluster.QueryAsync(lab["a"], "job", "show", job)).GetProperty("runs")[0];
        Assert.Equal(node, run.Text("node"));
        return run.GetProperty("figures");
    }
}
