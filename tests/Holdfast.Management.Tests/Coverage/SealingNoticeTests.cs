using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class SealingNoticeTests
{
    private static readonly string[] Manifest = [SnapshotMatcher.ManifestPath("lab", "1")];
    private readonly CoverageWorld _world = new();

    public SealingNoticeTests() => _world.Job("check", "shop", CoverageWorld.Far, "run=check");

    [Fact]
    public void Unsealed_manifests_and_machine_backups_of_this_cluster_are_a_notice_and_no_gap()
    {
        _world.Snapshot(Facts(), Manifest);
        _world.Snapshot(new() { Machine = true }, ["/"], inTrash: true);
        _world.Snapshot(new() { Machine = true, Cluster = "2" }, ["/"]);
        _world.Snapshot();

        var report = _world.Evaluate();

        Assert.Contains(
            "2 manifests or machine backups without a recovery key. Set one",
            Assert.Single(report.Notices)
        );
        Assert.Empty(report.Warnings);
        Assert.Empty(_world.GapsOf("cluster:lab"));
    }

    [Fact]
    public void Older_snapshots_are_pointed_out_until_only_the_current_key_is_needed()
    {
        _world.Snapshot(Facts("new"), Manifest);
        Assert.Empty(_world.Evaluate().Notices);

        _world.Snapshot(Facts("old"), Manifest, hoursAgo: 2);
        _world.Snapshot(Facts(), Manifest, hoursAgo: 3);

        Assert.Collection(
            _world.Evaluate().Notices,
            notice => Assert.Contains("Newer ones are sealed", notice),
            notice => Assert.StartsWith("Keep the earlier recovery key old:", notice)
        );
    }

    private static CatalogFacts Facts(string? key = null) => new() { Cluster = "1", RecoveryKey = key };
}
