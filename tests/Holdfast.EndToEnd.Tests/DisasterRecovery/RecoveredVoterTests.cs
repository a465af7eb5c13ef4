using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.DisasterRecovery;

/// <summary>Voters that start as <c>recover node</c> leaves them: with their identity, and without store data.</summary>
[Slow]
[Tier(Tier.Lab), Area(Area.Disaster)]
public sealed class RecoveredVoterTests(ThreePatientNodes lab) : IClassFixture<ThreePatientNodes>
{
    [ClusterFact]
    public async Task One_rejoins_and_votes_but_two_never_create_a_new_store()
    {
        await lab.ReadyAsync();
        var (a, b, c) = (lab["a"], lab["b"], lab["c"]);
        await lab.Cluster.ApplyAsync(a, Declarations.Sleeping("before"));
        await lab.OnlineAsync("before");

        await LoseStoreAsync(a);
        await a.PowerOnAsync();
        await lab.UntilAsync(() => HasEventAsync(a, "node.copy-discarded"), "a rejoins");
        await lab.UntilAsync(() => HasEventAsync(a, "node.votes"), "a votes");
        await c.PowerOffAsync();
        await lab.Cluster.ApplyAsync(b, Declarations.Sleeping("after"));
        await lab.OnlineAsync("before", asked: a);

        await LoseStoreAsync(a);
        await LoseStoreAsync(b);
        await b.PowerOnAsync();
        await a.PowerOnAsync();
        foreach (var host in new[] { a, b })
        {
            await lab.UntilSafeAsync(
                () => HasEventAsync(host, "node.copy-unproven"),
                $"{host.Name} waits for another voter"
            );
            Assert.Empty(host.Find(ProductProcess.Etcd));
        }
    }

    private static async Task LoseStoreAsync(LabHost host)
    {
        // A rename, because the agent and etcd keep writing until the power is cut.
        await host.ShellAsync("cd /var/lib/holdfast && mv -T etcd $(mktemp -d etcd.XXXXXX) && sync -f .");
        await host.PowerOffAsync();
    }

    private async Task<bool> HasEventAsync(LabHost host, string kind) =>
        (await lab.Cluster.TryQueryAsync(host, "events", "--node", host.Name, "--limit", "200"))
            ?.EnumerateArray()
            .Any(entry => entry.Text("kind") == kind)
        ?? false;
}
