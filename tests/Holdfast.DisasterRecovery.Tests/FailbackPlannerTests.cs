using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Storage;
using Xunit;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class FailbackPlannerTests
{
    private const string Lun = "iscsi://10.0.0.60:3260/iqn.2026-01.test:san/0";
    private const string Link = "/dev/disk/by-id/wwn-new";

    private static readonly StandIn StandIn = StoragePlannerTests.StandIn;
    private static readonly DiskFacts Blank = new("/dev/sdx", StandIn.Bytes)
    {
        IsBlank = true,
        Wwid = "new",
        StablePath = Link,
    };
    private static readonly RepairedVolume ToLun = new(new(StandIn, Lun, new(Lun)), Blank);
    private static readonly RepairedVolume ToPath = new(new(StandIn, "/dev/sdx", new(Link)), Blank)
    {
        OnNodes = [("a", Blank), ("b", Blank)],
    };

    [Fact]
    public void The_copy_precedes_the_stop_and_the_plan_fixes_the_disk()
    {
        var plan = Plan(ToLun);

        Assert.Empty(plan.Blockers.Concat(Plan(ToPath).Blockers));
        Assert.Equal(
            ["check:db/data", "copy:db/data", "switch", "start", "clean-up"],
            new FailbackScenario().StepsOf(plan).Select(step => step.Id)
        );
        Assert.NotEqual(plan.Fingerprint, Plan(ToLun with { Disk = Blank with { Wwid = "other" } }).Fingerprint);
    }

    [Fact]
    public void The_volumes_own_old_content_is_erased_only_with_consent()
    {
        var old = ToLun with { Disk = Blank with { Content = "xfs", Uuid = "uuid-db", IsBlank = false } };

        AssertBlocked("add --overwrite", old);
        var plan = Plan(old with { Failback = old.Failback with { Overwrite = true } });
        Assert.Empty(plan.Blockers);
        Assert.Contains(plan.Warnings, one => one.Contains("that the snapshot lacked", StringComparison.Ordinal));
    }

    [Fact]
    public void A_disk_that_is_too_small_or_in_use_is_refused_even_with_consent()
    {
        var forced = ToPath with { Failback = ToPath.Failback with { Overwrite = true } };
        var small = Blank with { Bytes = Blank.Bytes - 512 };

        AssertBlocked("too small", forced with { Disk = small, OnNodes = [("a", small)] });
        AssertBlocked("is in use", forced with { Disk = Blank with { UsedBy = "mounted on /mnt" } });
        AssertBlocked("in use on node b", forced with { OnNodes = [("b", Blank with { UsedBy = "mounted on /mnt" })] });
    }

    [Fact]
    public void The_nodes_must_see_the_disk_that_receives_the_copy()
    {
        var stale = ToPath with { IsDeviceNamed = true, OnNodes = [("a", Blank), ("b", Blank with { Wwid = "old" })] };
        var nameless = ToPath with { OnNodes = [("a", Blank with { Wwid = null })] };

        AssertBlocked("on node b is not the same disk", stale);
        AssertBlocked("cannot be verified", nameless);
        AssertBlocked("cannot be verified", ToPath with { OnNodes = [] });
        var trusted = Plan(nameless with { IsDeviceNamed = true });
        Assert.Empty(trusted.Blockers);
        Assert.Contains(trusted.Warnings, one => one.Contains("not verified", StringComparison.Ordinal));
    }

    [Fact]
    public void Two_volumes_cannot_share_a_disk_under_two_names()
    {
        var other = StandIn with { Volume = StandIn.Volume with { Role = "files" } };

        AssertBlocked("the same disk", ToPath, ToLun with { Failback = ToLun.Failback with { StandIn = other } });
    }

    [Theory]
    [InlineData(Lun, null)]
    [InlineData("iscsi://10.0.0.60/iqn.2026-01.test:san/0", null)]
    [InlineData("/dev/mapper/mail", "new")]
    [InlineData("UUID=UUID-MAIL", null)]
    public void The_disk_of_another_role_is_refused_even_with_consent(string device, string? recordedWwid)
    {
        var mail = new LayoutVolume("mail", "data", device, "/srv/mail") { Disk = Blank with { Wwid = recordedWwid } };
        var forced = new RepairedVolume(
            ToLun.Failback with
            {
                Overwrite = true,
            },
            Blank with
            {
                Content = "ext4",
                Uuid = "uuid-mail",
            }
        );

        var plan = FailbackPlanner.Plan(StoragePlannerTests.Cluster with { Volumes = [mail] }, [forced]);

        Assert.Contains("current disk of mail/data", Assert.Single(plan.Blockers), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_blank_disk_is_accepted_while_another_roles_disk_is_unidentified()
    {
        var cluster = StoragePlannerTests.Cluster with { Volumes = [new("mail", "data", "/dev/sdb", "/srv/mail")] };
        var forced = new RepairedVolume(ToLun.Failback with { Overwrite = true }, Blank with { IsBlank = false });

        Assert.Contains(
            "may be the disk of mail/data",
            Assert.Single(FailbackPlanner.Plan(cluster, [forced]).Blockers)
        );
        Assert.Empty(FailbackPlanner.Plan(cluster, [ToLun]).Blockers);
    }

    [Fact]
    public void A_volume_that_has_moved_can_only_fail_back_to_that_disk()
    {
        var served = ToLun with { Disk = Blank with { Content = "xfs", UsedBy = "held by another program" } };

        Assert.Empty(Plan(served with { MovedTo = "/dev/sdx" }).Blockers);
        AssertBlocked("already moved to /dev/sdy", served with { MovedTo = "/dev/sdy" });
    }

    [Fact]
    public void A_disk_whose_sectors_are_too_large_for_the_file_system_is_refused()
    {
        var large = ToLun with { Disk = Blank with { SectorBytes = 4096 } };

        AssertBlocked("sectors of 4096 bytes", large with { Served = Blank with { FileSystemSectorBytes = 1024 } });
        Assert.Empty(Plan(large with { Served = Blank with { FileSystemSectorBytes = 4096 } }).Blockers);
        Assert.Contains(Plan(large).Warnings, warning => warning.Contains("is not known", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_a_served_volume_there_is_nothing_to_do() => AssertBlocked("serves no volume");

    [Fact]
    public void The_original_name_returns_only_for_the_original_disk_and_a_UUID_never()
    {
        var (original, byUuid) = (Blank with { Wwid = "wwid-db" }, StandIn with { Original = new("UUID=uuid-db") });

        Assert.Equal("/dev/mapper/db", FailbackPlanner.DeviceFor(StandIn, "/dev/sdx", original));
        Assert.Equal(Link, FailbackPlanner.DeviceFor(StandIn, "/dev/sdx", Blank));
        Assert.Equal(Link, FailbackPlanner.DeviceFor(byUuid, "/dev/sdx", original));
        Assert.Equal(Lun, FailbackPlanner.DeviceFor(StandIn, Lun, original));
    }

    private static RecoveryPlan Plan(params RepairedVolume[] volumes) =>
        FailbackPlanner.Plan(StoragePlannerTests.Cluster, volumes);

    private static void AssertBlocked(string reason, params RepairedVolume[] volumes) =>
        Assert.Contains(reason, Assert.Single(Plan(volumes).Blockers), StringComparison.Ordinal);
}
