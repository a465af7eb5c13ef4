using Holdfast.EndToEnd.Tests.Labs;
using Xunit;
using Xunit.Abstractions;
using static Holdfast.EndToEnd.Tests.Labs.UpgradeSteps;

namespace Holdfast.EndToEnd.Tests.Upgrades;

/// <summary>The upgrade guide's steps, on a cluster that a release created.</summary>
[Collection(Alone.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.Upgrade)]
public sealed class ReleaseUpgradeTests(ITestOutputHelper output)
{
    private const int Released = 1;
    private const int Current = 2;

    public static TheoryData<string> Releases => [.. Repository.Releases];

    [ClusterTheory]
    [MemberData(nameof(Releases))]
    public async Task A_released_cluster_upgrades_downgrades_and_upgrades_again_without_losing_a_write(string release)
    {
        var lab = new ReleasedCluster(release);
        try
        {
            await lab.InitializeAsync();
            await UpgradeUnderLoadAsync(lab, release);
        }
        finally
        {
            await lab.DisposeAsync();
        }
    }

    private async Task UpgradeUnderLoadAsync(ReleasedCluster lab, string release)
    {
        var (cluster, a) = (lab.Cluster, lab["a"]);
        var format = (await cluster.QueryAsync(a, "cluster", "upgrade", "--check")).Number("format");
        List<Workload> workloads = [new LedgerWorkload(lab)];
        if (format >= 2)
            workloads.AddRange(new DatabaseWorkload(lab), new SyncWorkload(lab), new VolumeWorkload(lab));
        foreach (var workload in workloads)
            await workload.StartAsync();
        await cluster.ApplyAsync(a, Declarations.Beating("beat", "10.77.0.181", 7181));
        await lab.OnlineAsync("beat");

        foreach (var build in (int[])[Current, Released, Current])
        {
            await ProgressAsync(workloads);
            await InstallAsync(build, [.. cluster.Hosts]);
            await UpgradeAsync(lab, release);
            var status = await cluster.QueryAsync(a, "cluster", "upgrade", "--check");
            Assert.Equal(format, status.Number("format"));
            Assert.All(status.GetProperty("nodes").EnumerateArray(), node =>
                Assert.True(
                    node.Text("agent").Contains($"+{release}", StringComparison.Ordinal) == (build == Released),
                    $"After the switch to build {build}, a node runs {node.Text("agent")}."
                )
            );
        }

        await FinishAsync(lab, format);
        await ProgressAsync(workloads);
        var unplanned = await FindUnplannedMovesAsync(lab); // Before the checks stop a role.
        foreach (var workload in workloads)
            await workload.VerifyAsync();
        await Safety.CheckAsync(() => Task.FromResult(lab.Beats("beat").RequireOneAtATime()));
        Assert.All(cluster.Hosts, host => Assert.Equal(0, host.Resets));
        Assert.True(unplanned.Count == 0, $"Unplanned moves:\n{string.Join('\n', unplanned)}");
    }

    /// <summary>Repeats the command, as the upgrade notes advise, only after one of the releases' known faults.</summary>
    private async Task UpgradeAsync(ReleasedCluster lab, string release)
    {
        var logFile = Path.Join(lab.Lab.LogFolder, "a-product.log");
        var earlierLines = File.ReadLines(logFile).Count();
        var result = await lab["a"].RunAsync(["holdfast", "cluster", "upgrade"], WalkLimit);
        if (result.ExitCode == 0)
            return;

        var log = string.Join('\n', File.ReadLines(logFile).Skip(earlierLines));
        output.WriteLine($"{result.Output}\nThe log of node a:\n{log}");
        if (result.Output.Contains("still owns", StringComparison.Ordinal))
        {
            // A released agent asks a drained node only once, although that node's view may lag.
            var status = await lab.Cluster.QueryAsync(lab["a"], "cluster", "upgrade", "--check");
            var asked = status.GetProperty("nodes").EnumerateArray().Single(node => node.Text("node") == "a");
            Assert.Contains($"+{release}", asked.Text("agent"), StringComparison.Ordinal);
        }
        else
        {
            // A released agent throws if a restarting peer breaks off its answer. Only later builds have the second frame.
            Assert.Contains("[agent.connection-lost]", result.Output, StringComparison.Ordinal);
            Assert.Contains("PeerClient.AskAsync", log, StringComparison.Ordinal);
            Assert.DoesNotContain("PeerClient.TryGetAsync", log, StringComparison.Ordinal);
        }

        await WalkAsync(lab["a"], "cluster", "upgrade");
    }

    private static async Task ProgressAsync(List<Workload> workloads)
    {
        foreach (var workload in workloads)
            await workload.ProgressAsync();
    }

    private static async Task FinishAsync(ReleasedCluster lab, long format)
    {
        string[] needsFormat2 = ["cluster", "profile", "standard"];
        if (format == 1)
            await lab.Cluster.RefusedAsync(lab["a"], 4, "format.not-yet", needsFormat2);
        await WalkAsync(lab["a"], "cluster", "upgrade", "--finish");
        if (format == 1)
            await WalkAsync(lab["a"], needsFormat2);
    }

    private static async Task<List<string>> FindUnplannedMovesAsync(ReleasedCluster lab)
    {
        List<string> unplanned = [];
        foreach (var role in (await lab.Cluster.RolesAsync(lab["a"])).Select(role => role.Text("name")))
        {
            var history = (await lab.Cluster.QueryAsync(lab["a"], "role", "show", role)).GetProperty("history");
            unplanned.AddRange(
                from entry in history.EnumerateArray()
                where entry.Text("kind") is not ("firstStart" or "drain" or "failback")
                select $"{role}: {entry}"
            );
        }

        return unplanned;
    }

    private sealed class ClusterTheoryAttribute : TheoryAttribute
    {
        public ClusterTheoryAttribute() => Skip = ClusterFactAttribute.Problem;
    }
}
