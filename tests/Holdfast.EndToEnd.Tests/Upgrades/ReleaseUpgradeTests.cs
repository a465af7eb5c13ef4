using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Linux;
using Xunit;
using static Holdfast.EndToEnd.Tests.Upgrades.RollingUpgradeTests;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>The upgrade guide's steps, on a cluster that the last release created.</summary>
[Collection(Alone.Name)]
public sealed class ReleaseUpgradeTests : IAsyncLifetime
{
    // Not a class fixture, which would be created for a skipped test too.
    private readonly ReleasedCluster _lab = new();

    private LabCluster Cluster => _lab.Cluster;

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongClusterFact]
    public async Task A_released_cluster_upgrades_downgrades_and_upgrades_again_without_losing_a_write()
    {
        var a = _lab["a"];
        await Cluster.ApplyAsync(a, Ledger);
        await Cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.181", 7181));
        await _lab.OnlineAsync("ledger");
        await _lab.OnlineAsync("beat");
        var writer = _lab.Lab.Client.Start([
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
                Assert.Equal(build == 1, node.Text("agent").EndsWith("+fe3fad6b", StringComparison.Ordinal))
            );
        }

        await Cluster.RefusedAsync(a, 4, "format.not-yet", "cluster", "profile", "standard");
        await WalkAsync(a, "cluster", "upgrade", "--finish");
        await WalkAsync(a, "cluster", "profile", "standard");
        await WriterProgressesAsync();

        _lab.Lab.Client.Send(writer.Id!.Value, Signal.Kill);
        var stored = await (await _lab.OnlineAsync("ledger")).ShellAsync($"cat {Data}");
        Assert.Empty(_lab.Lines("acknowledged").Except(stored.Split('\n')));
        _lab.Beats("beat").RequireOneAtATime();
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
        var before = _lab.Lines("acknowledged").Count;
        return _lab.UntilAsync(() => _lab.Lines("acknowledged").Count > before + 20, "the writer writes");
    }
}
