using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Linux;
using Xunit;
using static Holdfast.EndToEnd.Tests.Labs.UpgradeSteps;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>The upgrade guide's steps, on a cluster that the last release created.</summary>
[Collection(Alone.Name)]
[Trait(Tier.Name, Tier.Long)]
public sealed class ReleaseUpgradeTests(ReleasedCluster lab) : IClassFixture<ReleasedCluster>
{
    private LabCluster Cluster => lab.Cluster;

    [ClusterFact]
    public async Task A_released_cluster_upgrades_downgrades_and_upgrades_again_without_losing_a_write()
    {
        var a = lab["a"];
        var release = $"+{Repository.ReleasedCommit}";
        await Cluster.ApplyAsync(a, Ledger);
        await Cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.181", 7181));
        await lab.OnlineAsync("ledger");
        await lab.OnlineAsync("beat");
        var writer = lab.Lab.Client.Start([
            "perl",
            "/opt/services/writer.pl",
            "10.77.0.180",
            "7180",
            "/opt/beats/acknowledged",
        ]);

        foreach (var build in (int[])[2, 1, 2])
        {
            await WriterProgressesAsync();
            await InstallAsync(build, [.. Cluster.Hosts]);
            await WalkAsync(a, "cluster", "upgrade");
            var status = await Cluster.QueryAsync(a, "cluster", "upgrade", "--check");
            Assert.Equal(1, status.Number("format"));
            Assert.All(status.GetProperty("nodes").EnumerateArray(), node =>
                Assert.Equal(build == 1, node.Text("agent").EndsWith(release, StringComparison.Ordinal))
            );
        }

        await Cluster.RefusedAsync(a, 4, "format.not-yet", "cluster", "profile", "standard");
        await WalkAsync(a, "cluster", "upgrade", "--finish");
        await WalkAsync(a, "cluster", "profile", "standard");
        await WriterProgressesAsync();

        lab.Lab.Client.Send(writer.Id!.Value, Signal.Kill);
        var stored = await (await lab.OnlineAsync("ledger")).ShellAsync($"cat {Data}");
        Assert.Empty(lab.Lines("acknowledged").Except(stored.Split('\n')));
        lab.Beats("beat").RequireOneAtATime();
        Assert.All(Cluster.Hosts, host => Assert.Equal(0, host.Resets));
        foreach (var role in (string[])["ledger", "beat"])
        {
            var history = (await Cluster.QueryAsync(a, "role", "show", role)).GetProperty("history");
            Assert.Empty(
                history.EnumerateArray().Select(entry => entry.Text("kind")).Except(["firstStart", "drain", "failback"])
            );
        }
    }

    private Task WriterProgressesAsync()
    {
        var before = lab.Lines("acknowledged").Count;
        return lab.UntilAsync(() => lab.Lines("acknowledged").Count > before + 20, "the writer writes");
    }
}
