using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Manifests;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Vault.Snapshots;
using Xunit;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class StoragePlannerTests
{
    private const long GiB = 1L << 30;

    private static readonly LostVolume Database = Lost("db", isImage: true);
    private static readonly LostVolume Files = Lost("files", isImage: false);

    internal static ClusterLayout Cluster { get; } = new("office", "c1", [], []);

    internal static StandIn StandIn => StandInsOf(StoragePlanner.Plan(Facts(Database)))[0];

    [Fact]
    public void Each_volume_gets_a_free_port_and_the_roles_start_after_one_switch()
    {
        var other = StandIn with { Name = "other", Url = "iscsi://10.0.0.50:3261/iqn.2026-01.test:other/0" };

        var plan = StoragePlanner.Plan(Facts(Database, Files) with { BusyPorts = [3260], StandIns = [other] });

        Assert.Empty(plan.Blockers);
        Assert.Equal([3262, 3263], StandInsOf(plan).Select(one => one.Lun.Port));
        Assert.Equal(["image", "files"], plan.Snapshots.Select(snapshot => snapshot.Kind));
        Assert.Equal(["stop", "serve:db/data", "serve:files/data", "switch", "start"], StepsOf(plan));
    }

    [Fact]
    public void Only_a_file_snapshot_takes_time_and_room_and_says_so()
    {
        var large = Database with { Content = Database.Content! with { Bytes = 1000 * GiB } };
        var (image, files) = (StoragePlanner.Plan(Facts(large)), StoragePlanner.Plan(Facts(Files)));

        Assert.Equal(StoragePlanner.Plan(Facts(Database)).EstimatedSeconds, image.EstimatedSeconds);
        Assert.Empty(image.Blockers.Concat(image.Warnings));
        Assert.True(files.EstimatedSeconds > image.EstimatedSeconds);
        Assert.Contains("restored completely", Assert.Single(files.Warnings), StringComparison.Ordinal);
        Assert.Equal(8 * GiB, StandInsOf(files)[0].Bytes);
        AssertBlocked(Facts(Files) with { FreeBytes = GiB }, "needs 1.3");
    }

    [Fact]
    public void A_file_snapshot_of_a_disk_that_the_manifest_lacks_gets_twice_its_size()
    {
        var plan = StoragePlanner.Plan(Facts(Files with { Volume = Files.Volume with { Disk = null } }));

        Assert.Equal((2 * GiB, "ext4"), (StandInsOf(plan)[0].Bytes, StandInsOf(plan)[0].FileSystem));
        Assert.Contains(plan.Warnings, warning => warning.Contains("is not known", StringComparison.Ordinal));
    }

    [Fact]
    public void A_volume_that_is_still_online_must_be_named()
    {
        var facts = Facts(Database with { OnlineOn = "a" }, Files);

        AssertBlocked(facts, "db/data is still online on node a");
        Assert.Empty(StoragePlanner.Plan(facts with { AreNamed = true }).Blockers);
    }

    [Fact]
    public void What_is_missing_blocks_the_plan()
    {
        AssertBlocked(Facts(Database with { Snapshot = null, Content = null }, Files), "no complete snapshot");
        AssertBlocked(Facts(Database with { Content = Database.Content! with { MissingBlobs = 1 } }), "lacks data");
        AssertBlocked(Facts(Database with { IsInMaintenance = true }), "maintenance");
        AssertBlocked(Facts(Files with { Volume = Files.Volume with { FileSystem = "zfs" } }), "zfs cannot be created");
        AssertBlocked(Facts(Database) with { PasswordFile = null }, "--password-file");
        AssertBlocked(Facts(), "no volume to recover");
    }

    [Fact]
    public void A_volume_that_the_appliance_serves_is_never_set_back_to_a_snapshot()
    {
        var facts = Facts(Database with { Declared = new(StandIn.Url) }, Files) with { StandIns = [StandIn] };

        Assert.Equal("files/data", Assert.Single(StoragePlanner.Plan(facts).Snapshots).Item);
        AssertBlocked(facts with { AreNamed = true }, "already served");
    }

    [Fact]
    public void A_discarded_volume_is_recovered_as_another_LUN_and_keeps_its_paused_jobs()
    {
        var lost = Database with
        {
            Declared = new(StandIn.Url),
            Volume = Database.Volume with { Device = StandIn.Url },
        };
        var discarded = StandIn with { IsDiscarded = true, PausedJobs = ["nightly"] };

        var again = Assert.Single(StandInsOf(StoragePlanner.Plan(Facts(lost) with { StandIns = [discarded] })));

        Assert.NotEqual(StandIn.Lun.Target, again.Lun.Target);
        Assert.Equal(["nightly"], again.PausedJobs);
        Assert.Equal(StandIn.Original, again.Original);
    }

    [Fact]
    public void A_served_volume_names_the_steps_to_another_time()
    {
        var served = Database with { Declared = new(StandIn.Url) };

        AssertBlocked(
            Facts(served) with
            {
                StandIns = [StandIn],
                AreNamed = true,
            },
            $"'holdfast recovery backup {StandIn.Recovery} --continue-chain'; (3) run 'holdfast recovery discard"
        );
    }

    [Theory]
    [InlineData(true, -1, true, "it has every write")]
    [InlineData(false, 1, true, "before the failback. Changes since 1970-01-02")]
    [InlineData(false, -1, true, null)]
    [InlineData(true, 1, false, null)]
    public void The_copy_that_a_failback_left_is_used_if_it_is_the_newest(
        bool isUnused,
        int days,
        bool mayResume,
        string? effect
    )
    {
        var kept = StandIn with { KeptSince = DateTimeOffset.UnixEpoch.AddDays(days), IsKeptWhole = true };
        var lost = Database with { Volume = Database.Volume with { Device = "/dev/new", IsUnused = isUnused } };

        var plan = StoragePlanner.Plan(Facts(lost) with { StandIns = [kept], MayResume = mayResume });

        Assert.Equal(effect is not null, StandInsOf(plan)[0] is { IsResumed: true } one && one.Name == kept.Name);
        Assert.Contains(effect ?? "Changes since 1970-01-01", Assert.Single(plan.Overwrites), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stand_in_has_the_recorded_sectors_and_names_an_option_that_cannot_work()
    {
        var lost = Files with
        {
            Volume = Files.Volume with { MountOptions = "noatime,logdev=/dev/sdc" },
            Snapshot = Files.Snapshot! with { Facts = new() { Disks = [new("files/data", "xfs", 4096, [], "/")] } },
        };

        var plan = StoragePlanner.Plan(Facts(lost));

        Assert.Equal(4096, StandInsOf(plan)[0].SectorBytes);
        Assert.Single(plan.Warnings, warning => warning.Contains("option logdev=/dev/sdc", StringComparison.Ordinal));
    }

    [Fact]
    public void A_copy_that_is_passed_over_is_named()
    {
        var newer = Database with { Snapshot = Database.Snapshot! with { Id = new('b', 64) } };

        var plan = StoragePlanner.Plan(Facts(newer) with { StandIns = [StandIn] });

        Assert.Contains($"{StandIn.Recovery}, is kept but not used", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void A_volume_on_another_device_keeps_its_recorded_content_but_not_its_WWID()
    {
        var moved = Database.Volume with { Device = StandIn.Url, Disk = null };

        var disk = VolumeInspection.FindRecorded(moved, Cluster with { Volumes = [Database.Volume] });

        Assert.Equal(Database.Volume.Disk! with { Wwid = null }, disk);
    }

    [Fact]
    public void Another_snapshot_gets_another_overlay_and_the_same_one_keeps_its_port()
    {
        var facts = Facts(Database) with { StandIns = [StandIn], BusyPorts = [StandIn.Lun.Port] };
        var newer = Database with { Snapshot = Database.Snapshot! with { Id = new('b', 64) } };

        Assert.Equal(StandIn.Url, StandInsOf(StoragePlanner.Plan(facts))[0].Url);
        Assert.NotEqual(
            StandIn.Directory,
            StandInsOf(StoragePlanner.Plan(facts with { Volumes = [newer] }))[0].Directory
        );
    }

    [Fact]
    public void An_image_job_is_paused_and_its_schedule_moves_to_the_appliance()
    {
        var plan = StoragePlanner.Plan(Facts(Database with { ImageJobs = [("nightly", "0 2 * * *")] }, Files));

        Assert.Equal(["nightly"], StandInsOf(plan)[0].PausedJobs);
        Assert.Equal(["0 2 * * *", null], StandInsOf(plan).Select(one => one.BackupSchedule));
    }

    [Fact]
    public void The_first_lost_disk_stays_refused_when_an_appliance_replaces_another()
    {
        var second = StandIn with { Original = new(StandIn.Url, Replaces: "/dev/mapper/db") };

        Assert.Equal(("/dev/mapper/db", "/dev/mapper/db"), (StandIn.Replaces, second.Replaces));
        Assert.Equal("/dev/mapper/db", FailbackPlanner.DefaultTarget(second));
    }

    [Fact]
    public void A_stand_in_for_an_encrypted_disk_says_that_it_is_not_encrypted()
    {
        var volume = Database.Volume with { Disk = Database.Volume.Disk! with { IsEncrypted = true } };

        var plan = StoragePlanner.Plan(Facts(Database with { Volume = volume }));

        Assert.StartsWith("Encryption is lost: db/data", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void A_stopped_role_stays_stopped() =>
        Assert.DoesNotContain("start", StepsOf(StoragePlanner.Plan(Facts(Database with { IsWantedOnline = false }))));

    [Theory]
    [InlineData("/dev/sdb", "a/b=/dev/sdb")]
    [InlineData("a/b=iscsi://h/iqn.x/0", "a/b=iscsi://h/iqn.x/0")]
    [InlineData("/dev/disk/by-id/a=b", "a/b=/dev/disk/by-id/a=b")]
    public void A_single_volume_needs_no_name(string text, string expected) =>
        Assert.Equal(expected, VolumeChoice.Values("to", text, ["a/b"]).Select(p => $"{p.Key}={p.Value}").Single());

    [Theory]
    [InlineData("/dev/sdb")]
    [InlineData("a/x=/dev/sdb")]
    [InlineData("a/b=")]
    [InlineData("a/b=/dev/sdb,a/b=/dev/sdc")]
    public void An_unclear_assignment_is_refused(string text) =>
        Assert.Equal(
            "recover.option",
            Assert.Throws<HoldfastException>(() => VolumeChoice.Values("to", text, ["a/b", "c/d"])).Code
        );

    private static void AssertBlocked(StorageFacts facts, string reason) =>
        Assert.Contains(reason, Assert.Single(StoragePlanner.Plan(facts).Blockers), StringComparison.Ordinal);

    private static List<StandIn> StandInsOf(RecoveryPlan plan) =>
        PlanParameters.Volumes.Read(plan, StorageJson.Default.StandIn);

    private static IEnumerable<string> StepsOf(RecoveryPlan plan) =>
        new StorageScenario().StepsOf(plan).Select(step => step.Id);

    private static StorageFacts Facts(params LostVolume[] volumes) =>
        new(Cluster, new Appliance("s", "10.0.0.50", 8000, "/srv/a"), "/password", volumes, false, [], [], 100 * GiB);

    private static LostVolume Lost(string role, bool isImage) =>
        new(
            new LayoutVolume(role, "data", $"/dev/mapper/{role}", $"/srv/{role}")
            {
                Disk = new("/dev/dm-0", 8 * GiB)
                {
                    Content = "xfs",
                    Uuid = $"uuid-{role}",
                    Wwid = $"wwid-{role}",
                },
            },
            new($"/dev/mapper/{role}"),
            new Snapshot
            {
                Id = new('a', 64),
                Time = DateTimeOffset.UnixEpoch,
                Tree = default,
            },
            new(isImage, $"/srv/{role}", isImage ? 8 * GiB : GiB)
        );
}
