using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Upgrades;

[Collection(Alone.Name)]
[Tier(Tier.Lab), Area(Area.Upgrade), Slow]
public sealed class ReleasedLogTests : IAsyncLifetime
{
    private const string LastWithoutLogQueries = "c1d8ed89";
    private const int Current = 2;

    private readonly ReleasedCluster _lab = new(LastWithoutLogQueries);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClusterFact]
    public async Task An_upgraded_node_reads_its_old_logs_and_names_the_nodes_that_still_run_the_release()
    {
        const string Variables = "environment: { LOGIN: pl4nted }";
        var (cluster, a) = (_lab.Cluster, _lab["a"]);
        await cluster.ApplyAsync(
            a,
            $$"""
            roles:
              old:
                possible-owners: [a]
                resources: { app: { type: process, command: [sh, -c, 'echo $LOGIN; exec sleep 1d'], {{Variables}} } }
              broken:
                possible-owners: [b]
                restarts: 0 in 1m
                resources: { app: { type: script, online: [sh, -c, 'echo as $LOGIN; false'], offline: ['true'], {{Variables}} } }
            """
        );
        await _lab.OnlineAsync("old", a);
        await _lab.UntilAsync(
            async () => (await cluster.RoleAsync(a, "broken")).Text("state") == "failed",
            "broken fails"
        );
        await cluster.CommandAsync(a, "role", "stop", "old", "--wait");

        await a.StopProductAsync();
        await UpgradeSteps.InstallAsync(Current, a);
        a.StartProduct();
        await _lab.AllUpAsync();

        const string Named = "node b is missing. The node runs an earlier release";
        Assert.Matches(@"Z~ a app: \$\{LOGIN\}", await a.ShellAsync("holdfast logs old"));
        Assert.Matches(Named, await a.ShellAsync("holdfast logs old 2>&1"));
        Assert.Matches(Named, await a.ShellAsync("holdfast role explain broken"));
        Assert.Matches(Named, await a.ShellAsync("holdfast support-bundle --out /tmp/bundle.tar.gz 2>&1"));
        Assert.Matches(
            @"as \$\{LOGIN\}",
            await a.ShellAsync("tar -xzOf /tmp/bundle.tar.gz holdfast-support/nodes/b/events.json")
        );
        Assert.DoesNotMatch("pl4nted", await a.ShellAsync("tar -xzOf /tmp/bundle.tar.gz"));
    }
}
