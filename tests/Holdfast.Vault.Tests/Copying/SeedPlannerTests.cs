using Holdfast.Vault.Copying;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Tests.Snapshots;

namespace Holdfast.Vault.Tests.Copying;

/// <summary>Three nodes and two shared volumes, which were all on node 1 at first.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public class SeedPlannerTests
{
    private static readonly DateTimeOffset Now = Some.Noon.AddDays(1);
    private static readonly string[] Nodes = ["node1", "node2", "node3"];
    private static readonly string[] Volumes = ["csv1", "csv2"];

    private static readonly Snapshot First = Backup(1, hour: 1, "node1", SnapshotType.Full, holds: Volumes, present: Volumes);
    private static readonly Snapshot Second = Backup(2, hour: 2, "node2", SnapshotType.Full, holds: [], present: []);
    private static readonly Snapshot Third = Backup(3, hour: 3, "node3", SnapshotType.Full, holds: [], present: []);
    private static readonly Snapshot Later = Backup(4, hour: 4, "node2", SnapshotType.Incremental, holds: ["csv2"], present: ["csv2"]);

    [Fact]
    public void A_seed_is_complete_with_a_base_of_each_node_and_each_volume()
    {
        var plan = SeedPlanner.Plan([Later, Third, Second, First], Nodes, Volumes, Now);

        Assert.Empty(plan.Gaps);
        Assert.Equal([First, Second, Third], plan.Bases);
        Assert.Equal([First, Second, Third, Later], plan.Snapshots);
        plan.RefuseIncomplete();
    }

    [Fact]
    public void A_node_that_was_never_backed_up_whole_is_named()
    {
        var plan = SeedPlanner.Plan([First, Second, Third with { Facts = Third.Facts with { Type = SnapshotType.Incremental } }], Nodes, Volumes, Now);

        var error = Assert.Throws<HoldfastException>(plan.RefuseIncomplete);
        Assert.Equal("seed.incomplete", error.Code);
        Assert.Equal("The seed would be incomplete: node node3 has no full backup.", error.Message);
    }

    [Fact]
    public void Volumes_that_were_never_on_one_node_are_seeded()
    {
        var one = Backup(1, hour: 1, "node1", SnapshotType.Full, holds: ["csv1"], present: ["csv1"]);
        var two = Backup(2, hour: 2, "node2", SnapshotType.Full, holds: ["csv2"], present: ["csv2"]);

        var plan = SeedPlanner.Plan([one, two], [], [], Now);

        Assert.Empty(plan.Gaps);
        Assert.Equal([one, two], plan.Snapshots);
    }

    [Fact]
    public void Every_chain_is_seeded_however_old_it_is()
    {
        var replaced = Backup(5, hour: -9, "node2", SnapshotType.Full, [], []) with { Paths = ["/archive"] };
        var archive = Backup(6, hour: -8, "node2", SnapshotType.Full, [], []) with { Paths = ["/archive"] };
        var withoutBase = Backup(7, hour: -7, "node2", SnapshotType.Incremental, [], []) with { Paths = ["/mail"] };

        Assert.Equal([archive, withoutBase, Second], SeedPlanner.Plan([replaced, archive, withoutBase, Second], [], [], Now).Snapshots);
    }

    [Fact]
    public void A_database_keeps_the_logs_before_its_newest_base()
    {
        var history = Backup(5, hour: 0, "node2", SnapshotType.Incremental, [], []) with { Paths = ["/wal"] };
        Snapshot[] chain = [.. new[] { history, Second, history with { Id = Third.Id, Time = Third.Time } }.Select(one => one with { Facts = one.Facts with { Unknown = ["hf:db-id=7"] } })];

        Assert.Equal(chain, SeedPlanner.Plan(chain, [], [], Now).Snapshots);
    }

    [Fact]
    public void A_snapshot_from_the_future_does_not_replace_the_base()
    {
        var future = Backup(9, hour: 500, "node2", SnapshotType.Full, [], []);

        var plan = SeedPlanner.Plan([Second, future], [], [], Now);

        Assert.Equal([Second], plan.Snapshots);
        Assert.Contains("dated in the future", Assert.Single(plan.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_chain_that_cannot_be_seeded_is_a_gap_unless_it_was_given_up()
    {
        var lacking = Later with { Paths = ["/mail"], Facts = Second.Facts with { IsIncomplete = true } };

        Assert.IsType<SeedGap.NoUsableSnapshot>(Assert.Single(SeedPlanner.Plan([Second, lacking], [], [], Now).Gaps));
        Assert.Empty(SeedPlanner.Plan([Second, lacking with { Tags = [ReservedTags.DeleteAfter(Now)] }], [], [], Now).Gaps);
        Assert.Empty(SeedPlanner.Plan([Second, lacking with { Facts = new() { IsSafetyCopy = true } }], [], [], Now).Gaps);
        Assert.Equal([new SeedGap.NoSnapshot()], SeedPlanner.Plan([], [], [], Now).Gaps);
    }

    [Fact]
    public void A_volume_of_one_cluster_does_not_stand_for_that_of_another()
    {
        var production = First with { Facts = First.Facts with { Cluster = "p" } };
        var staging = Backup(9, hour: 9, "node1", SnapshotType.Full, Volumes, Volumes);
        staging = staging with { Facts = staging.Facts with { Cluster = "s" } };
        var partial = production with { Facts = production.Facts with { Volumes = ["csv1"] } };

        Assert.Equal([production, staging], SeedPlanner.Plan([production, staging], [], [], Now).Snapshots);
        Assert.Equal([new SeedGap.NoBaseOfVolume("csv2", "p")], SeedPlanner.Plan([partial, staging], [], [], Now).Gaps);
    }

    [Fact]
    public void A_volume_without_a_complete_backup_is_named_though_its_node_has_one()
    {
        var without = First with { Facts = First.Facts with { Volumes = ["csv1"] } };

        var plan = SeedPlanner.Plan([without, Second, Third, Later], Nodes, Volumes, Now);

        Assert.Equal([new SeedGap.NoBaseOfVolume("csv2")], plan.Gaps);
    }

    [Fact]
    public void What_was_repaired_or_is_in_the_trash_is_no_base()
    {
        Assert.Equal([new SeedGap.NoBaseOfNode("node3")], SeedPlanner.Plan([First, Second, Third with { Tags = [ReservedTags.Repaired] }], Nodes, Volumes, Now).Gaps.OfType<SeedGap.NoBaseOfNode>());
        Assert.Equal([new SeedGap.NoBaseOfNode("node3")], SeedPlanner.Plan([First, Second, Third with { Tags = [ReservedTags.DeleteAfter(Some.Noon)] }], Nodes, Volumes, Now).Gaps);
    }

    [Fact]
    public void A_newer_base_replaces_an_older_one()
    {
        var again = Backup(9, hour: 9, "node1", SnapshotType.Full, Volumes, Volumes);

        Assert.Equal([again, Second, Third], SeedPlanner.Plan([First, Second, Third, again], Nodes, Volumes, Now).Bases);
    }

    private static Snapshot Backup(int number, int hour, string node, SnapshotType type, string[] holds, string[] present) =>
        Some.Snapshot(number, Some.Noon.AddHours(hour), node) with { Facts = new() { Type = type, Node = node, Volumes = holds, SharedVolumes = present } };
}
