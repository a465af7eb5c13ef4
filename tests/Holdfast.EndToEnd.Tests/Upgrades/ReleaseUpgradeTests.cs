using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using static Holdfast.EndToEnd.Tests.Labs.UpgradeSteps;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>The upgrade guide's steps, on a cluster that the release created.</summary>
[Collection(Alone.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.Upgrade)]
public sealed class ReleaseUpgradeTests : IAsyncLifetime
{
    private const int Released = 1;
    private const int Current = 2;

    private readonly ReleasedCluster _lab = new();

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [ClusterFact]
    public async Task A_released_cluster_upgrades_downgrades_and_upgrades_again_without_losing_a_write()
    {
        var (cluster, a) = (_lab.Cluster, _lab["a"]);
        var format = (await cluster.QueryAsync(a, "cluster", "upgrade", "--check")).Number("format");
        List<Workload> workloads =
        [
            new LedgerWorkload(_lab),
            new DatabaseWorkload(_lab),
            new SyncWorkload(_lab),
            new VolumeWorkload(_lab),
        ];
        foreach (var workload in workloads)
            await workload.StartAsync();
        var access = new AccessWorkload(_lab);
        await access.StartAsync();
        await cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.181", 7181));
        await _lab.OnlineAsync("beat");

        foreach (var build in (int[])[Current, Released, Current])
        {
            await ProgressAsync(workloads);
            await InstallAsync(build, [.. cluster.Hosts]);
            await WalkAsync(a, "cluster", "upgrade");
            var status = await cluster.QueryAsync(a, "cluster", "upgrade", "--check");
            Assert.Equal(format, status.Number("format"));
            Assert.All(status.GetProperty("nodes").EnumerateArray(), node =>
                Assert.True(
                    node.Text("agent").Contains($"+{LastRelease.Name}", StringComparison.Ordinal)
                        == (build == Released),
                    $"After the switch to build {build}, a node runs {node.Text("agent")}."
                )
            );
        }

        await access.FinishUpgradeAsync();
        Assert.True((await cluster.QueryAsync(a, "cluster", "upgrade", "--check")).Number("format") > format);
        await ProgressAsync(workloads);
        var unplanned = await FindUnplannedMovesAsync(); // Before the checks stop a role.
        foreach (var workload in workloads)
            await workload.VerifyAsync();
        await Safety.CheckAsync(() => Task.FromResult(_lab.Beats("beat").RequireOneAtATime()));
        Assert.All(cluster.Hosts, host => Assert.Equal(0, host.Resets));
        Assert.True(unplanned.Count == 0, $"Unplanned moves:\n{string.Join('\n', unplanned)}");
    }

    private static async Task ProgressAsync(List<Workload> workloads)
    {
        foreach (var workload in workloads)
            await workload.ProgressAsync();
    }

    private async Task<List<string>> FindUnplannedMovesAsync()
    {
        List<string> unplanned = [];
        foreach (var role in (await _lab.Cluster.RolesAsync(_lab["a"])).Select(role => role.Text("name")))
        {
            var history = (await _lab.Cluster.QueryAsync(_lab["a"], "role", "show", role)).GetProperty("history");
            unplanned.AddRange(
                from entry in history.EnumerateArray()
                where entry.Text("kind") is not ("firstStart" or "drain" or "failback")
                select $"{role}: {entry}"
            );
        }

        return unplanned;
    }
}
