using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RolePlannerTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly LayoutVolume Data = new("db", "data", "/dev/sdb", "/srv/data");
    private static readonly LayoutVolume Wal = new("db", "wal", "/dev/sdc", "/srv/wal");
    private static readonly ClusterLayout Layout = new("office", "c1", [], [Data, Wal]) { RecordFormat = 3 };
    private static readonly RoleSummary Role = new(
        "db",
        "a",
        "1.1",
        PlacementPhase.Assigned,
        "online",
        "",
        DesiredState.Online,
        "",
        []
    );
    private static readonly Snapshot Run = SnapshotOf('a', -3, Data, Wal);
    private static readonly Snapshot[] PerDisk = [SnapshotOf('b', -2, Data), SnapshotOf('c', -1, Wal)];

    [Fact]
    public void A_role_is_saved_and_written_from_the_newest_run_that_holds_all_its_disks()
    {
        var plan = RolePlanner.Plan(Facts(new(), [Run, .. PerDisk]));

        var recovery = RolePlanner.RecoveryOf(plan)!;
        Assert.Equal(
            [("data", Run.Id, true), ("wal", Run.Id, true)],
            recovery.Disks.Select(disk => (disk.Order.Disk, disk.Order.Snapshot, disk.WantsSafetyCopy))
        );
        Assert.False(recovery.LeaveStopped);
        Assert.Equal(
            ["verify", "stop", "prepare", "write", "start"],
            new VolumeSteps(plan).All.Select(step => step.Id)
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_disk_or_several_snapshots_start_the_role_only_on_request(bool allow)
    {
        var one = RolePlanner.Plan(Facts(new(AllowMixedTimes: allow), [Run], Data));
        var several = RolePlanner.Plan(Facts(new("cc,bb", AllowMixedTimes: allow), PerDisk));

        Assert.Contains(one.Warnings, warning => warning.Contains("db/wal", StringComparison.Ordinal));
        Assert.Equal([PerDisk[0].Id, PerDisk[1].Id], several.Snapshots.Select(snapshot => snapshot.Id));
        Assert.All([one, several], plan => Assert.Equal(!allow, RolePlanner.RecoveryOf(plan)!.LeaveStopped));
    }

    [Fact]
    public void Without_a_common_run_the_newest_of_each_disk_needs_the_flag()
    {
        Assert.Contains("--allow-mixed-times", Assert.Single(RolePlanner.Plan(Facts(new(), PerDisk)).Blockers));
        Assert.Empty(RolePlanner.Plan(Facts(new(AllowMixedTimes: true), PerDisk)).Blockers);
    }

    [Theory]
    [InlineData("bb")]
    [InlineData("aa,bb")]
    [InlineData("aa,")]
    public void Named_snapshots_must_give_each_disk_exactly_one(string ids) =>
        Assert.Equal("recover.option", Assert.Throws<HoldfastException>(() => Facts(new(ids), [Run, .. PerDisk])).Code);

    [Fact]
    public void Safety_copies_are_used_only_by_ID_and_those_of_one_hold_start_the_role()
    {
        Snapshot[] all =
        [
            Run,
            CopyOf('d', Data),
            CopyOf('e', Wal),
            CopyOf('f', Wal) with
            {
                Time = Noon.AddMinutes(1),
            },
        ];

        Assert.Equal(Run, Facts(new(), all).First.Snapshot);
        Assert.False(LeavesStopped(Facts(new("dd,ee"), all)));
        Assert.True(LeavesStopped(Facts(new("dd,ff"), all)));
        Assert.Equal(Wal, Assert.Single(Facts(new("ee"), all).Disks).Volume);
        Assert.True(
            LeavesStopped(Facts(new("dd,ee"), [all[1], all[2] with { Tags = [SafetyCopies.NoFileSystemTag] }]))
        );

        var undo = Facts(new("dd,ee"), all).First;
        undo = undo with { Content = undo.Content! with { ImageUuid = "other" } };
        Assert.False(undo.RestoresUnusableDisk);
        Assert.True((undo with { Volume = undo.Volume with { ForeignUuid = "other" } }).RestoresUnusableDisk);

        static bool LeavesStopped(RoleFacts facts) => RolePlanner.RecoveryOf(RolePlanner.Plan(facts))!.LeaveStopped;
    }

    [Theory]
    [InlineData("the vault is full")]
    [InlineData("the disk is unreadable")]
    [InlineData("record format 3")]
    public void A_plan_without_a_safety_copy_says_why_and_needs_the_option(string why)
    {
        var facts = Facts(new(), [Run], Data);
        var disk = facts.First;
        facts = why switch
        {
            "the vault is full" => facts with { Space = new(why) },
            "the disk is unreadable" => facts with
            {
                Disks = [disk with { Targets = [("a", disk.Declared! with { ReadError = "error" })] }],
            },
            "record format 3" => facts with { Disks = [disk with { Cluster = Layout with { RecordFormat = 2 } }] },
            _ => facts,
        };

        var plan = RolePlanner.Plan(facts with { Disks = [facts.First with { Options = new(NoSafetyCopy: true) }] });

        Assert.Matches($"{why}.*--no-safety-copy", Assert.Single(RolePlanner.Plan(facts).Blockers));
        Assert.Empty(plan.Blockers);
        Assert.Single(plan.Warnings, text => text.Contains("cannot be undone", StringComparison.Ordinal));
        Assert.Equal(why == "record format 3" ? null : false, RolePlanner.RecoveryOf(plan)?.Disks[0].WantsSafetyCopy);
    }

    [Fact]
    public void A_blank_disk_needs_no_safety_copy()
    {
        var facts = Facts(new() { FileSystem = "ext4" }, [Run], Data);
        var blank = new DiskFacts(Data.Device, 1 << 30) { IsBlank = true };

        var plan = RolePlanner.Plan(
            facts with
            {
                Space = new("the vault is full"),
                Disks = [facts.First with { Targets = [("a", blank)] }],
            }
        );

        Assert.Empty(plan.Blockers);
    }

    [Fact]
    public void Record_format_2_writes_one_disk_at_a_time()
    {
        var facts = Facts(new(), [Run]);
        facts = facts with
        {
            Disks = [.. facts.Disks.Select(disk => disk with { Cluster = Layout with { RecordFormat = 2 } })],
        };

        Assert.Contains("holdfast recover volume db/data", Assert.Single(RolePlanner.Plan(facts).Blockers));
    }

    [Fact]
    public void A_recovery_on_any_machine_changes_the_fingerprint() =>
        Assert.NotEqual(
            RolePlanner.Plan(Facts(new(), [Run], Data)).Fingerprint,
            RolePlanner.Plan(Facts(new(), [Run], Data with { Recoveries = 1 })).Fingerprint
        );

    [Fact]
    public void Files_that_do_not_fit_on_one_disk_block_the_whole_plan()
    {
        var (facts, files) = (Facts(new(), [Run]), new FileDemand());
        files.AddInode(new() { Name = "large", Type = NodeType.File }, Estimate.Exactly((1 << 30) - (1 << 20)), 0);
        var wal = facts.Disks[1] with { Content = facts.Disks[1].Content! with { Files = files } };

        var plan = RolePlanner.Plan(facts with { Disks = [facts.First, wal] });

        Assert.Contains("db/wal do not fit", Assert.Single(plan.Blockers));
        Assert.Empty(plan.Parameters);
    }

    private static Snapshot SnapshotOf(char id, int hours, params LayoutVolume[] volumes) =>
        new()
        {
            Id = new(id, 64),
            Time = Noon.AddHours(hours),
            Tree = default,
            Paths = [.. volumes.Select(volume => volume.Path)],
            Facts = new() { Volumes = [.. volumes.Select(volume => volume.Id)] },
        };

    private static Snapshot CopyOf(char id, LayoutVolume volume) =>
        SnapshotOf(id, 0, volume) with
        {
            Facts = new() { IsSafetyCopy = true, Volumes = [$"safety-copy:{volume.Id}"] },
        };

    private static RoleFacts Facts(VolumeOptions options, Snapshot[] snapshots, LayoutVolume? only = null)
    {
        var disks =
            from volume in only is null ? Layout.Volumes : [only]
            let disk = new DiskFacts(volume.Device, 1 << 30) { Content = "ext4", Uuid = volume.Resource }
            select new VolumeFacts(Layout, volume, Role, options)
            {
                Declared = disk,
                Targets = [("a", disk)],
                NodeVault = new("/vault", "/key"),
            };
        var facts = DiskSnapshots.Assign(new([.. disks], "/vault"), new(Noon), snapshots);
        return facts with
        {
            Disks = [.. facts.Disks.Select(disk => disk with { Content = new(disk.IsUndo, disk.Volume.Path, 1) })],
        };
    }
}
