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

public sealed class AllowEmptyFormatTests
{
    private const string Job = """
        kind: Job
        name: files
        run: backup
        desired: offline
        vault: /srv/vault
        password-file: /srv/password
        paths: [/srv/data]
        allow-empty: on
        """;

    [Fact]
    public void A_job_with_allow_empty_is_refused_in_record_format_1() => SimulationRun.Play(1, async simulation =>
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
                declaring.ApplyAsync(Job, dryRun: false, default)
            );

            Assert.Equal("format.not-yet", error.Code);
            Assert.Contains("empty", error.Message, StringComparison.OrdinalIgnoreCase);
            Assert.Empty(cluster.View().Roles);
        });
}
