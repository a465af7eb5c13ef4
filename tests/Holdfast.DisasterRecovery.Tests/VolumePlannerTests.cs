using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class VolumePlannerTests
{
    private const string Link = "/dev/disk/by-id/wwn-1";

    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly LayoutVolume Volume = new("db", "disk", "UUID=u1", "/srv/db") { Owners = ["a", "b"] };
    private static readonly DiskFacts Disk = new("/dev/sdb", 1 << 30)
    {
        StablePath = Link,
        Wwid = "w1",
        Content = "xfs",
        Uuid = "u1",
        Label = "db",
    };
    private static readonly DiskFacts Damaged = Disk with { Content = null, Uuid = null, Label = null };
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
    private static readonly Snapshot Nightly = new()
    {
        Id = new('a', 64),
        Time = Noon,
        Tree = default,
        Paths = ["/srv/db"],
        Hostname = "nightly",
        Facts = new() { Volumes = ["db/disk"] },
    };

    private static readonly VolumeFacts Healthy = new(new("office", "c1", [], [Volume]), Volume, Role, new())
    {
        Declared = Disk,
        Targets = [("a", Disk with { UsedBy = "mounted on /srv/db" }), ("b", Disk)],
        Snapshot = Nightly,
        Content = new(IsImage: false, "/srv/db", 100 << 20),
        NodeVault = new("/srv/vault", "/etc/key"),
    };

    private static readonly Dictionary<string, VolumeFacts> Refused = new()
    {
        ["no complete snapshot"] = Healthy with { Snapshot = null, Content = null },
        ["the warnings say why"] = Healthy with
        {
            Snapshot = null,
            Content = null,
            SnapshotWarnings = ["It is later than --as-of."],
        },
        ["neither an image nor all of /srv/db"] = Healthy with { Snapshot = Nightly with { Paths = ["/srv/db/part"] } },
        ["data that the vault lacks"] = Healthy with { Content = Healthy.Content with { MissingBlobs = 1 } },
        ["probably not mounted"] = Healthy with
        {
            Snapshot = Nightly with { Facts = new() },
            Content = new(false, "/srv/db", 0),
        },
        ["image of file system u2"] = Healthy with { Content = new(true, "/dev/sdc", 1 << 30) { ImageUuid = "u2" } },
        ["too small"] = Healthy with { Content = new(true, "/dev/sdb", (1 << 30) + 512) },
        ["in use on node b"] = Healthy with
        {
            Targets = [("a", Disk), ("b", Disk with { UsedBy = "mounted on /mnt" })],
        },
        ["not the same disk on all nodes"] = Healthy with { Targets = [("a", Disk), ("b", Disk with { Wwid = "w2" })] },
        ["holds other data: xfs"] = WithDevice(Disk with { Uuid = "u2" }),
        ["data without a known signature"] = WithDevice(Damaged),
        ["The role would mount UUID=u1"] = Healthy with
        {
            Options = new(Device: "/dev/sdc"),
            Targets = [("a", new("/dev/sdc", 1 << 30) { IsBlank = true })],
        },
        ["is the disk of web/disk"] = WithDevice(Disk with { Uuid = "u2" }, overwrite: true) with
        {
            Cluster = new("office", "c1", [], [Volume, new("web", "disk", "UUID=u2", "/srv/web")]),
        },
        ["name the disk with --device"] = Healthy with { Declared = null, Targets = [] },
        ["--filesystem"] = WithDevice(Damaged, overwrite: true),
        ["can read the snapshot"] = Healthy with { NodeVault = null },
        ["would be overwritten"] = Healthy with { NodeVault = new("/srv/db/vault", "/etc/key") },
        ["cluster is stopped"] = Healthy with { IsClusterStopped = true },
        ["in maintenance"] = Healthy with
        {
            Role = Role with { Maintenance = Maintenance.Begin(Noon, TimeSpan.FromHours(1), null) },
        },
        ["set to offline"] = Healthy with { Volume = Volume with { IsDiskOffline = true } },
    };

    public static TheoryData<string> Blockers => [.. Refused.Keys];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_plan_warns_if_encrypted_data_goes_to_a_plain_disk(bool isTargetEncrypted)
    {
        var facts = Healthy with
        {
            Former = Disk with { IsEncrypted = true },
            Targets = [("b", Disk with { IsEncrypted = isTargetEncrypted })],
        };

        var warnings = VolumePlanner.Plan(facts).Warnings;

        Assert.Equal(
            !isTargetEncrypted,
            warnings.Any(warning => warning.StartsWith("Encryption is lost", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void A_file_snapshot_recreates_the_file_system_under_a_name_that_outlasts_its_uuid()
    {
        var plan = VolumePlanner.Plan(Healthy);

        Assert.Empty(plan.Blockers);
        var order = VolumePlanner.OrderOf(plan);
        Assert.Equal((Link, "xfs", "u1", "db"), (order.Device, order.FileSystem, order.Uuid, order.Label));
        var text = string.Join('\n', PlanText.Lines(plan, Noon.AddHours(3)));
        Assert.Contains("db/disk: aaaaaaaa from 2026-05-01 12:00:00Z (3 h old), files, 100", text);
        Assert.Contains("All changes to /srv/db since 2026-05-01 12:00:00Z are lost.", text);
        Assert.Contains("Estimated time: 33 s", text);
    }

    [Theory]
    [MemberData(nameof(Blockers))]
    public void A_plan_names_its_blocker_and_has_no_order(string blocker)
    {
        var plan = VolumePlanner.Plan(Refused[blocker]);

        Assert.Contains(plan.Blockers, text => text.Contains(blocker, StringComparison.Ordinal));
        Assert.Empty(plan.Parameters);
    }

    [Fact]
    public void The_manifest_identifies_a_disk_whose_file_system_is_gone()
    {
        var facts = Healthy with { Declared = null, Recorded = Disk, Targets = [("a", Damaged)] };

        var order = VolumePlanner.OrderOf(VolumePlanner.Plan(facts));

        Assert.Equal(Link, VolumePlanner.DeviceOf(facts));
        Assert.Equal(("xfs", "u1", "db"), (order.FileSystem, order.Uuid, order.Label));
    }

    [Fact]
    public void Other_data_is_overwritten_only_on_request_and_the_volume_keeps_its_uuid()
    {
        var facts = WithDevice(Disk with { Uuid = "u2" }, overwrite: true) with { Recorded = Disk };

        var order = VolumePlanner.OrderOf(VolumePlanner.Plan(facts));

        Assert.Equal(("u1", "u2"), (order.Uuid, order.ReplacedUuid));
    }

    [Fact]
    public void The_plan_warns_that_excluded_files_are_erased() =>
        Assert.Contains(
            "Files that the backup excluded are erased too: *.log.",
            VolumePlanner.Plan(Healthy with { Snapshot = Nightly with { Excludes = ["*.log"] } }).Warnings
        );

    [Theory]
    [InlineData("UUID=u1", false)]
    [InlineData("UUID=u0", true)]
    public void A_snapshot_of_the_roles_former_device_gets_a_warning(string device, bool warns)
    {
        var stored = (Nightly.Facts with { Devices = [("db/disk", device)] }).Format();
        var facts = Healthy with { Snapshot = Nightly with { Facts = SnapshotFacts.Parse(stored) } };

        var warnings = string.Join('\n', VolumePlanner.Plan(facts).Warnings);

        Assert.Equal(warns, warnings.Contains($"was made of device {device},", StringComparison.Ordinal));
    }

    [Fact]
    public void The_fingerprint_follows_the_snapshot_and_the_disk_but_not_the_owner()
    {
        var fingerprint = VolumePlanner.Plan(Healthy).Fingerprint;

        Assert.NotEqual(
            fingerprint,
            VolumePlanner.Plan(Healthy with { Snapshot = Nightly with { Id = new('b', 64) } }).Fingerprint
        );
        Assert.NotEqual(
            fingerprint,
            VolumePlanner.Plan(Healthy with { Targets = [("a", Disk with { Wwid = "w2" })] }).Fingerprint
        );
        Assert.Equal(
            fingerprint,
            VolumePlanner
                .Plan(
                    Healthy with
                    {
                        Role = Role with { Owner = "b" },
                        Targets = [("b", Disk with { Path = "/dev/sdc" })],
                    }
                )
                .Fingerprint
        );
    }

    [Fact]
    public void The_default_is_the_newest_complete_snapshot_that_records_the_volume()
    {
        var later = Nightly with { Id = new('b', 64), Time = Noon.AddHours(1) };
        Snapshot[] snapshots =
        [
            Nightly,
            later with
            {
                Facts = new(),
            },
            later with
            {
                Facts = later.Facts with { IsIncomplete = true },
            },
            later with
            {
                Facts = later.Facts with
                {
                    Unknown = ["hf:db-engine=postgresql", "hf:db-id=1", "hf:db-name=db", "hf:db-type=full"],
                },
            },
            later with
            {
                Tags = [ReservedTags.Repaired],
            },
            later with
            {
                Tags = [ReservedTags.DeleteAfter(Noon)],
            },
        ];
        var image = later with { Facts = new() { Volumes = ["u1"] } };

        Assert.Same(Nightly, VolumeSnapshots.Select(new(later.Time), snapshots, Volume, "u1").Snapshot);
        Assert.Same(image, VolumeSnapshots.Select(new(later.Time), [.. snapshots, image], Volume, "u1").Snapshot);
    }

    [Fact]
    public void Only_an_incomplete_snapshot_that_is_the_newest_is_reported_as_skipped()
    {
        var incomplete = Nightly with { Facts = Nightly.Facts with { IsIncomplete = true } };

        Assert.Contains("is skipped because it is incomplete", Assert.Single(WarningsWithOffset(1)));
        Assert.Empty(WarningsWithOffset(-1));

        IEnumerable<string> WarningsWithOffset(int hours) =>
            VolumeSnapshots
                .Select(
                    new(Noon.AddDays(1)),
                    [Nightly, incomplete with { Time = Nightly.Time.AddHours(hours) }],
                    Volume,
                    "u1"
                )
                .Warnings;
    }

    private static VolumeFacts WithDevice(DiskFacts disk, bool overwrite = false) =>
        Healthy with
        {
            Declared = null,
            Options = new(Device: disk.Path, Overwrite: overwrite),
            Targets = [("a", disk)],
        };
}
