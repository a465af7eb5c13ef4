using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Nodes;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Machines.Rear;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class BareMetalCheckTests
{
    private static readonly RearLayout Layout = RearLayout.Parse(
        "disk /dev/sda 1000 msdos\nfs /dev/sda1 / ext4\n#disk /dev/sdb 5000 gpt\nlvmgrp /dev/system 4096 1 4\n#crypt /dev/mapper/x /dev/sdb\n"
    );

    private static readonly MachineDevice Blank = new("/dev/vda", "disk", 1000, []);

    private static readonly BareMetalCheck Check = new(
        new()
        {
            Version = 1,
            Hostname = "a",
            Architecture = "X64",
            Uefi = false,
            KernelRelease = "",
            KernelCommandLine = "",
            Devices = [],
            Volumes = [new("/", "/dev/sda1", "ext4", 0, 0) { Uuid = "root" }],
            Excluded = [],
            SharedDisks = [],
            Interfaces = [],
        },
        Layout,
        [new("db/disk", "/db", "/dev/sdb") { Identifiers = ["shared", "0x5"] }],
        new(IsOnMedia: true, IsUefi: false, [Blank], new Dictionary<string, string> { ["/dev/vdp"] = "system" })
    );

    public static TheoryData<MachineDevice[], string> Hazards =>
        new()
        {
            { [Blank with { Wwn = "0x5" }], "is the shared disk db/disk" },
            { [Blank, new("/dev/vda1", "part", 1, ["/dev/vda"]) { Uuid = "SHARED" }], "is the shared disk db/disk" },
            { [Blank with { Wwn = "0x6" }, new("/dev/vdb", "disk", 1000, []) { Wwn = "0x6" }], "same WWN as /dev/vdb" },
            { [Blank with { Type = "part" }], "not a whole disk" },
            { [Blank, new("/dev/vdp", "disk", 1, [])], "volume group named system" },
            { [Blank, new("/dev/vdb", "disk", 1, []) { Uuid = "root" }], "has the UUID of the volume /" },
        };

    [Theory]
    [MemberData(nameof(Hazards))]
    public void A_target_is_refused_if_another_disk_could_suffer(MachineDevice[] devices, string problem) =>
        Assert.Contains(problem, Assert.Single(ProblemsWith(devices)), StringComparison.Ordinal);

    [Fact]
    public void The_original_disk_may_be_the_target() =>
        Assert.Empty(ProblemsWith([Blank, new("/dev/vdp", "part", 1, ["/dev/vda"]) { Uuid = "root" }]));

    [Theory]
    [InlineData("/dev/sdb=/dev/vda")]
    [InlineData("/dev/vda,/dev/vdb")]
    [InlineData("a=b=c")]
    public void Each_disk_of_the_layout_needs_one_target(string text) =>
        Assert.Equal(
            "recover.option",
            Assert.Throws<HoldfastException>(() => BareMetalCheck.ParseDisks(text, Layout)).Code
        );

    [Fact]
    public void The_layout_the_media_and_the_firmware_must_fit()
    {
        Assert.Empty(Check.MachineProblems());
        Assert.Equal(1000, Check.CheckOf(new("/dev/sda", "/dev/vda"), overwrite: false).RequiredBytes);
        Assert.Single((Check with { Layout = null }).MachineProblems());
        Assert.Single(
            (Check with { Layout = RearLayout.Parse("disk /dev/sda 1 gpt\nfs a /\ncrypt a b") }).MachineProblems()
        );
        Assert.Single((Check with { Hardware = Check.Hardware with { IsOnMedia = false } }).MachineProblems());
        Assert.Single((Check with { Hardware = Check.Hardware with { IsUefi = true } }).MachineProblems());
    }

    [Fact]
    public void A_volume_that_the_layout_lacks_is_found_before_any_disk_is_erased()
    {
        var machine = Check.Machine with { Volumes = [.. Check.Machine.Volumes, new("/tank", "tank", "zfs", 0, 0)] };

        Assert.Contains(
            "cannot recreate /tank",
            Assert.Single((Check with { Machine = machine }).MachineProblems()),
            StringComparison.Ordinal
        );
        Assert.Null(
            RearLayout.Parse("disk a 1\nfs a / btrfs\nbtrfsmountedsubvol a /tank rw @tank").ProblemFor(machine)
        );
    }

    [Fact]
    public void A_disk_of_the_same_name_and_size_is_another_disk_after_a_reboot()
    {
        DiskMapping[] disks = [new("/dev/sda", "/dev/vda")];

        Assert.NotEqual(
            Check.IdentityOf(disks),
            (Check with { Hardware = Check.Hardware with { BootId = "next" } }).IdentityOf(disks)
        );
    }

    [Fact]
    public void Data_that_was_not_mounted_is_named()
    {
        var machine = Check.Machine with
        {
            SharedDisks = Check.Shared,
            Devices =
            [
                new("/dev/sda1", "part", 1, []) { FileSystem = "ext4", Uuid = "root" },
                new("/dev/sda2", "part", 1, []) { FileSystem = "swap" },
                new("/dev/sda3", "part", 1, []) { FileSystem = "LVM2_member" },
                new("/dev/mapper/archive", "lvm", 1, ["/dev/sda3"]) { FileSystem = "xfs" },
                new("/dev/sdb", "disk", 1, []) { FileSystem = "ext4", Uuid = "shared" },
                new("/dev/sdc", "disk", 1, []),
            ],
        };

        Assert.Equal("/dev/mapper/archive", Assert.Single(machine.UnmountedDevices()).Path);
    }

    [Fact]
    public void A_backup_of_the_only_voter_is_refused_once_the_cluster_has_others()
    {
        var alone = new NodePresence(new("b", "shop", "c1", "", 0) { HasOnlyStore = true }, Answers: false, null)
        {
            RecordedVoters = ["b"],
        };
        NodeStatus lost = new("b", NodeKind.Member, true, false, "", "down", default, 1, null, []);

        Assert.Empty(alone.Blockers());
        Assert.Contains(
            "second cluster beside c",
            Assert.Single((alone with { RecordedVoters = ["b", "c"] }).Blockers()),
            StringComparison.Ordinal
        );
        Assert.Single((alone with { Nodes = [lost, lost with { Name = "c" }] }).Blockers());
        Assert.Empty(
            (alone with { Node = alone.Node with { HasOnlyStore = false }, RecordedVoters = ["b", "c"] }).Blockers()
        );
    }

    [Theory]
    [InlineData("a b", true)]
    [InlineData("a c", false)]
    [InlineData("a b c", false)]
    public void One_of_two_voters_is_warned_that_it_cannot_rejoin_unaided(string voters, bool isWarned)
    {
        var presence = new NodePresence(new("b", "shop", "c1", "", 0), Answers: false, null)
        {
            RecordedVoters = voters.Split(' '),
        };

        Assert.Equal(isWarned, presence.Warnings().Any(text => text.Contains("no quorum", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("b", "down", false, null)]
    [InlineData("b", "up", false, "is running")]
    [InlineData("b", "down", true, "was evicted")]
    [InlineData("c", "up", false, "was evicted")]
    public void Only_a_lost_member_is_recovered(string name, string state, bool isEvicted, string? blocker)
    {
        var intent = isEvicted ? NodeIntent.Evicted : default;
        NodeStatus status = new(name, NodeKind.Member, true, false, "", state, intent, 1, null, []);

        var blockers = new NodePresence(new("b", "shop", "c1", "", 0), Answers: false, [status]).Blockers().ToList();

        Assert.Equal(blocker is null ? 0 : 1, blockers.Count);
        Assert.All(blockers, text => Assert.Contains(blocker!, text, StringComparison.Ordinal));
    }

    private static IEnumerable<string> ProblemsWith(MachineDevice[] devices) =>
        (Check with { Hardware = Check.Hardware with { Devices = devices } }).PlacementProblems(
            BareMetalCheck.ParseDisks("/dev/vda", Layout)
        );
}
