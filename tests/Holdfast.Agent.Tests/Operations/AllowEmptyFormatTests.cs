using System.Threading.Channels;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Cluster;
using Holdfast.Leash.Protocol;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Operations;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class AllowEmptyFormatTests
{
    private const string Job = """
        kind: Job
        name: files
        desired: offline
        vault: /srv/vault
        password-file: /srv/password

        """;

    [Theory]
    [InlineData("run: backup\npaths: [/srv/data]\nallow-empty: on", "allow-empty")]
    [InlineData("run: proof\nscratch: /srv/scratch\nboot: on", "'boot'")]
    [InlineData("run: restore\nsnapshot: latest\ntarget: /srv/restored", "run: restore")]
    [InlineData("run: copy\nfrom-vault: /srv/other\nfrom-password-file: /srv/password", "run: copy")]
    [InlineData("run: repair\npart: index", "run: repair")]
    public void A_job_that_older_nodes_cannot_read_is_refused_in_record_format_1(string keys, string named) =>
        SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a"]);
            var settings = cluster.View().Settings! with { Format = 1 };
            await cluster.WriteAsync(RegistryKeys.Settings, settings, RegistryJson.Default.ClusterSettings);
            await simulation.Delay(TimeSpan.FromSeconds(1));
            var node = cluster["a"];
            var events = Channel.CreateUnbounded<LeashEvent>().Reader;
            var leash = new SimulatedLeashConnection(simulation, node.Leash, events);
            var declaring = new Declaring(node.Name, node.Agent!.Operations, leash, LonelyPeers.Instance, null);

            var error = await Assert.ThrowsAsync<HoldfastException>(() =>
                declaring.ApplyAsync(Job + keys, dryRun: false, default)
            );

            Assert.Equal("format.not-yet", error.Code);
            Assert.Contains(named, error.Message, StringComparison.Ordinal);
            Assert.Empty(cluster.View().Roles);
        });
}
