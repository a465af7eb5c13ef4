using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class VmPlannerTests
{
    private const string Boot = "/srv/vms/shop.raw";
    private const string Data = "/srv/vms/data.qcow2";
    private const string Base = "/srv/vms/base.raw";

    private static readonly DateTimeOffset Zero = new(2026, 5, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly LayoutVolume Volume = new("vms", "disk", "UUID=u1", "/srv/vms")
    {
        IsClusterSharedVolume = true,
        BackupJobs = ["nightly"],
    };
    private static readonly LayoutVm Shop = new("shop", "guest", [Boot, Data], null, ["a"], []);
    private static readonly ClusterLayout Cluster = new("office", "c1", [], [Volume]) { RecordFormat = 5 };
    private static readonly RoleSummary Role = new(
        "shop",
        "a",
        "1.1",
        PlacementPhase.Assigned,
        "online",
        "",
        DesiredState.Online,
        "",
        []
    );
    private static readonly StoredVmFile Stored = new(Bytes: 1000, DataBytes: 100, Zero);
    private static readonly string VolumeKey = ForkHistory.KeyOfVolume(Volume.Id);
    private static readonly string VmKey = ForkHistory.KeyOfVm("shop", VolumeKey);

    private static readonly VmFacts Healthy = new(Cluster, Shop, Role, new())
    {
        Node = "a",
        KeptName = "shop-1",
        Present = Files(free: 200, Boot, Data),
        Snapshot = SnapshotAt(1),
        Stored = new Dictionary<string, StoredVmFile> { [Boot] = Stored, [Data] = Stored },
        NodeVault = new("/srv/vault", "/etc/key"),
    };

    private static readonly VmFacts Layered = Healthy with
    {
        Present = Files(free: 200, Boot, Data, Base),
        Stored = new Dictionary<string, StoredVmFile>(Healthy.Stored)
        {
            [Data] = Stored with { BackingFile = Base },
            [Base] = Stored,
        },
    };

    private static readonly Dictionary<string, VmFacts> Refused = new()
    {
        ["needs record format 5"] = Healthy with { Cluster = Cluster with { RecordFormat = 4 } },
        ["cluster is stopped"] = Healthy with { IsClusterStopped = true },
        ["No node that is up"] = Healthy with { Node = null },
        ["can read the snapshot"] = Healthy with { NodeVault = null },
        ["no file snapshot"] = Healthy with { Snapshot = null },
        ["was repaired"] = Healthy with { Snapshot = SnapshotAt(1) with { Tags = [ReservedTags.Repaired] } },
        [$"does not have {Data} as a file"] = Healthy with
        {
            Stored = new Dictionary<string, StoredVmFile> { [Boot] = Stored },
        },
        ["it is damaged"] = Healthy with
        {
            Stored = new Dictionary<string, StoredVmFile>(Healthy.Stored)
            {
                [Data] = Stored with { Problem = "is damaged" },
            },
        },
        ["not a regular file"] = Healthy with
        {
            Present = new Dictionary<string, PathFacts>(Healthy.Present) { [Boot] = new(Boot, PathKind.Other) },
        },
        ["also a disk of VM wiki"] = Healthy with
        {
            Cluster = Cluster with { VirtualMachines = [Shop, Shop with { Role = "wiki", Disks = [Data] }] },
        },
        ["which is missing"] = Layered with { Present = Healthy.Present },
        ["which has changed"] = Layered with
        {
            Stored = new Dictionary<string, StoredVmFile>(Layered.Stored) { [Base] = Stored with { Modified = At(1) } },
        },
        ["or erase the VM's present files"] = Healthy with { Present = Files(free: 199, Boot, Data) },
        ["Free some space."] = Healthy with
        {
            Present = Files(free: 99, Boot, Data),
            Options = new(NoSafetyCopy: true),
        },
        ["deleted or already used"] = Healthy with { Snapshot = null, Options = new(Undo: "shop-7") },
    };

    public static TheoryData<string> Blockers => [.. Refused.Keys];

    [Theory, MemberData(nameof(Blockers))]
    public void A_recovery_that_cannot_succeed_is_blocked(string reason) =>
        Assert.Contains(reason, Assert.Single(VmPlanner.Plan(Refused[reason]).Blockers));

    [Fact]
    public void The_VM_stops_only_once_its_files_are_restored_and_the_fork_is_its_own()
    {
        var plan = VmPlanner.Plan(Layered);

        Assert.Equal(["restore-1", "stop", "replace", "fork", "start", "clean", "protect"], StepsOf(plan));
        Assert.Equal([Boot, Data], VmOrder.Of(plan)!.Files);
        Assert.Contains("kept in /srv/vms/holdfast-recovery/shop-1", Assert.Single(plan.Overwrites));
        Assert.Contains("--undo shop-1", Assert.Single(plan.Warnings));
        Assert.Contains($"[\"{VmKey}\"]", plan.Parameters["fork"]);
    }

    [Fact]
    public void Without_a_safety_copy_the_snapshot_is_read_before_the_files_make_room()
    {
        var plan = VmPlanner.Plan(
            Healthy with
            {
                Present = Files(free: 100, Boot, Data),
                Options = new(NoSafetyCopy: true),
            }
        );

        Assert.Equal(["verify", "stop", "erase", "restore-1", "replace"], StepsOf(plan).Take(5));
        Assert.Contains("cannot be undone", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void The_plan_names_the_files_that_the_snapshot_lacks()
    {
        var facts = Layered with
        {
            Vm = Shop with { UefiVariables = "/srv/vms/shop.fd" },
            Stored = Layered.Stored.Where(file => file.Key != Base).ToDictionary(),
        };

        var warnings = VmPlanner.Plan(facts).Warnings;

        Assert.Contains(warnings, warning => warning.Contains("shop.fd stays as it is", StringComparison.Ordinal));
        Assert.Contains(warnings, warning => warning.Contains($"backing file {Base}", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_has_not_mounted_the_volume_is_not_used()
    {
        var unmounted = Healthy.Present.ToDictionary(file => file.Key, file => file.Value with { MountPoint = "/" });

        Assert.True(VmPlanner.HasStorage(Healthy));
        Assert.False(VmPlanner.HasStorage(Healthy with { Present = unmounted }));
    }

    [Theory]
    [InlineData("../shop-1", null)]
    [InlineData("wiki-1", null)]
    [InlineData("shop-1.1a2b3c4d", null)]
    [InlineData("shop-1", "1a2b3c4d")]
    [InlineData(null, "1a2b3c4d,5e6f7a8b")]
    public void Bad_options_are_refused(string? undo, string? snapshot) =>
        Assert.Equal(
            "recover.option",
            Assert
                .Throws<HoldfastException>(() => VmPlanner.Validate("shop", new(snapshot, Undo: undo), hasAsOf: false))
                .Code
        );

    [Fact]
    public async Task The_default_is_the_newest_snapshot_with_all_disks_on_the_branch_of_the_VM()
    {
        var foreign = SnapshotAt(5) with { Facts = new() { Node = "laptop" } };
        Snapshot[] snapshots = [SnapshotAt(1), SnapshotAt(2), SnapshotAt(4), foreign];
        var selector = new SnapshotSelector(At(9)) { Forks = new([new(VmKey, At(1), At(3))]) };

        var facts = await VmSnapshots.AssignAsync(Healthy, selector, snapshots, one =>
            Task.FromResult(one.Time != At(4))
        );

        Assert.Equal(At(1), facts.Snapshot!.Time);
        Assert.Collection(
            facts.SnapshotWarnings,
            warning => Assert.Contains("gone back", warning),
            warning => Assert.Contains("all of the VM's disks", warning)
        );
    }

    [Fact]
    public async Task A_later_recovery_of_the_volume_takes_the_VM_with_it()
    {
        Snapshot[] snapshots = [SnapshotAt(1), SnapshotAt(2), SnapshotAt(4)];
        var selector = new SnapshotSelector(At(9)) { Forks = new([new(VmKey, At(1), At(3))]) };
        var whole = VolumeSnapshots.Select(selector, snapshots[..2], Volume, null);
        selector = selector with { Forks = selector.Forks.With([new(VolumeKey, At(2), At(5))]) };

        var facts = await VmSnapshots.AssignAsync(Healthy, selector, snapshots, _ => Task.FromResult(true));

        Assert.Equal(At(2), whole.Snapshot!.Time);
        Assert.Contains("VM shop that a recovery has rejected", Assert.Single(whole.Warnings));
        Assert.Equal(At(2), facts.Snapshot!.Time);
        Assert.Empty(VolumeSnapshots.Select(selector, snapshots[..2], Volume, null).Warnings);
    }

    private static DateTimeOffset At(int hour) => Zero.AddHours(hour);

    private static IEnumerable<string> StepsOf(RecoveryPlan plan) =>
        VolumeClosing.StepsOf(plan).Select(step => step.Id);

    private static Dictionary<string, PathFacts> Files(long free, params string[] paths) =>
        paths.ToDictionary(
            path => path,
            path => new PathFacts(path, PathKind.File)
            {
                Bytes = 1000,
                AllocatedBytes = 50,
                Modified = Zero,
                MountPoint = Volume.Path,
                FreeBytes = free,
            }
        );

    private static Snapshot SnapshotAt(int hour) =>
        new()
        {
            Id = new((char)('0' + hour), 64),
            Time = At(hour),
            Tree = default,
            Paths = [Volume.Path],
            Hostname = "nightly",
            Facts = new() { Volumes = [Volume.Id] },
        };
}
