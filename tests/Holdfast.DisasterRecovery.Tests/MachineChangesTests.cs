using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Machines.Rear;
using static Holdfast.DisasterRecovery.Tests.SampleMachines;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class MachineChangesTests
{
    [Fact]
    public void Each_property_that_a_single_disk_lacks_is_named() =>
        Assert.Collection(
            MachineChanges.OnSingleDisk(Encrypted),
            line => Assert.StartsWith("Encryption is lost: the files of /, /home were encrypted", line),
            line => Assert.Contains("initrd is not rebuilt", line),
            line => Assert.Contains("from UEFI to BIOS", line),
            line => Assert.StartsWith("LVM is lost: /, /home will", line),
            line => Assert.StartsWith("Software RAID is lost: /, /home will", line),
            line => Assert.EndsWith("replaces / (xfs), /home (ext4), /boot/efi (vfat).", line),
            line => Assert.Equal("Swap is disabled.", line)
        );

    [Fact]
    public void A_plain_machine_has_no_changes() =>
        Assert.Empty(
            MachineChanges.OnSingleDisk(
                Encrypted with
                {
                    Uefi = false,
                    Devices = [],
                    Volumes = [new("/", "/dev/sda1", "ext4", 1, 1)],
                }
            )
        );

    [Fact]
    public void A_node_failback_says_what_it_does_not_restore()
    {
        var failback = new NodeFailback("b", "/d", new FailbackTarget("node-b", "Node b", "/dev/sdx", "/d/s"), 1, true);

        string WarningsOf(MachineDescription? original) =>
            string.Concat(
                NodeFailbackPlanner
                    .Plan(StoragePlannerTests.Cluster, failback, new("/dev/sdx", 1), null, original)
                    .Warnings
            );

        Assert.Contains("Node b: Encryption is lost", WarningsOf(Encrypted));
        Assert.Contains("one unencrypted ext4 file system", WarningsOf(null));
        Assert.Contains("unknown whether the original had encryption", WarningsOf(null));
    }

    [Fact]
    public void Bare_metal_recovery_refuses_a_layout_that_would_drop_the_encryption()
    {
        var layout = RearLayout.Parse(
            "disk /dev/sda 9 gpt\nfs /dev/a / xfs\nfs /dev/b /home ext4\nfs /dev/c /boot/efi vfat"
        );

        Assert.Equal("the encryption of / cannot be recreated", layout.ProblemFor(Encrypted));
    }

    [Theory]
    [InlineData(true, "LVM-abc", false, true)]
    [InlineData(false, "CRYPT-LUKS2-abc-db", false, true)]
    [InlineData(true, "LVM-abc", true, false)]
    [InlineData(false, "CRYPT-INTEGRITY-db", false, false)]
    public void A_storage_failback_warns_before_encrypted_data_reaches_a_plain_disk(
        bool wasEncrypted,
        string wwid,
        bool isTargetEncrypted,
        bool warns
    )
    {
        var standIn = StoragePlannerTests.StandIn;
        var former = new DiskFacts("/dev/dm-0", 1) { IsEncrypted = wasEncrypted, Wwid = wwid };
        standIn = standIn with { Volume = standIn.Volume with { Disk = former } };
        var target = new DiskFacts("/dev/sdx", standIn.Bytes) { IsEncrypted = isTargetEncrypted };

        var plan = FailbackPlanner.Plan(
            StoragePlannerTests.Cluster,
            [new(new(standIn, "/dev/sdx", new("/dev/sdx")), target)]
        );

        Assert.Equal(warns, plan.Warnings.Any(one => one.StartsWith("Encryption is lost", StringComparison.Ordinal)));
    }

    [Fact]
    public void Encryption_is_found_below_a_logical_volume()
    {
        using var sysfs = new TempDirectory();
        File.WriteAllText(Path.Join(Directory.CreateDirectory(sysfs["lv/dm"]).FullName, "uuid"), "LVM-abc\n");
        File.WriteAllText(
            Path.Join(Directory.CreateDirectory(sysfs["crypt/dm"]).FullName, "uuid"),
            "CRYPT-LUKS2-abc\n"
        );
        Assert.False(DiskEncryption.IsEncrypted(sysfs["lv"]));

        Directory.CreateDirectory(sysfs["lv/slaves"]);
        Directory.CreateSymbolicLink(sysfs["lv/slaves/dm-0"], "../../crypt");

        Assert.True(DiskEncryption.IsEncrypted(sysfs["lv"]));
    }

    // The lines of ReaR 2.7 for Debian, Fedora and SUSE.
    [Theory]
    [InlineData("Failed to create initramfs (/usr/sbin/update-initramfs).", true, false)]
    [InlineData("Failed to create initrd for kernel version '5.14.0'.", true, false)]
    [InlineData("Failed to create initrd (/sbin/mkinitrd).", true, false)]
    [InlineData("Cannot create initramfs (found no update-initramfs in the recreated system).", false, true)]
    [InlineData("Cannot recreate initrd (no udev found).", false, true)]
    [InlineData("Updated initramfs with new drivers for this system.", false, false)]
    public void A_failed_initrd_build_fails_the_step(string line, bool fails, bool warns)
    {
        var outcome = new InitrdOutcome();

        outcome.Read(line);

        Assert.Equal(fails, Record.Exception(outcome.RequireNoFailure) is HoldfastException { Code: "rear.failed" });
        Assert.Equal(warns, outcome.Warning is not null);
    }
}
