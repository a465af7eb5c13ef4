using Holdfast.Blocks.Machines;
using Holdfast.Protection.Machines;

namespace Holdfast.Blocks.Tests.Machines;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class BootConfigurationTests
{
    private static readonly MachineDescription Machine = new()
    {
        Version = 1,
        Hostname = "a",
        Architecture = "X64",
        Uefi = true,
        KernelRelease = "6.1.0-9",
        KernelCommandLine =
            "BOOT_IMAGE=/vmlinuz root=/dev/vg/root ro rd.lvm.lv=vg/root resume=/dev/vg/swap net.ifnames=0 a='b",
        Devices = [],
        Volumes = [new("/", "/dev/vg/root", "ext4", 0, 0), new("/my data", "/dev/vg/data", "xfs", 0, 0)],
        Excluded =
        [
            new("/big", "/dev/sdb", "excluded"),
            new("/nfs", "host:/x", "nfs"),
            new("/bind", "/dev/vg/data", "bind"),
        ],
        SharedDisks = [],
        Interfaces = [],
    };

    [Theory]
    [InlineData("6.1.0-9 6.1.0-10", "vmlinuz-6.1.0-9")]
    [InlineData("6.1.0-8 6.1.0-10", "vmlinuz-6.1.0-10")]
    public void The_running_kernel_is_preferred_to_the_newest(string releases, string expected)
    {
        var boot = BootConfiguration.Choose(Machine, [.. releases.Split(' ').Select(release => $"vmlinuz-{release}")]);

        Assert.Equal(expected, boot.Kernel);
        Assert.Equal(["net.ifnames=0"], boot.Arguments);
    }

    [Theory]
    [InlineData("UUID=1 /my\\040data/ ext4 nofail 0 2", "/my data")]
    [InlineData("tank/home /home zfs", "/home")]
    [InlineData("#tank/home /home zfs", null)]
    [InlineData("/dev/sr0 /media/cdrom iso9660 user,noauto", null)]
    [InlineData("/dev/sdb /san xfs _netdev", null)]
    [InlineData("host:/x /nfs nfs defaults", null)]
    [InlineData("/dev/sda2 none swap sw", null)]
    public void Only_local_file_systems_that_mount_at_boot_are_expected(string line, string? expected) =>
        Assert.Equal(expected, Fstab.LocalMountPoints(line).SingleOrDefault());

    [Theory]
    [InlineData("/dev/sda -a", "/dev/sda", "/dev/sda")]
    [InlineData("/dev/disk/by-id/ata-Disk_S3Z9NB0K-part1", "S3Z9NB0K", "S3Z9NB0K")]
    [InlineData("What=/dev/my-vg/data", "/dev/my-vg/data", null)]
    [InlineData("mount LABEL=\"data\"", "LABEL=data", null)]
    [InlineData("  # /dev/sda\n/dev/sdaa /dev/shared data", null, null)]
    public void A_setting_that_names_a_replaced_device_is_found(string text, string? onSingleDisk, string? onBareMetal)
    {
        var machine = Machine with
        {
            Devices =
            [
                new("/dev/sda", "disk", 1, []) { Serial = "S3Z9NB0K" },
                new("/dev/mapper/my--vg-data", "lvm", 1, ["/dev/sda"]) { Label = "data" },
                new("/dev/shared", "disk", 1, []) { Uuid = "abc" },
            ],
            SharedDisks = [new("db/disk", "/db", "UUID=abc") { Identifiers = ["abc"] }],
        };

        Assert.Equal(onSingleDisk, DeviceReferences.OnSingleDisk(machine).FindIn(text));
        Assert.Equal(onBareMetal, DeviceReferences.OnBareMetal(machine, [new("/dev/sda", "/dev/vda")]).FindIn(text));
    }

    [Fact]
    public void A_backup_without_a_kernel_is_refused() =>
        Assert.Equal(
            "machine.not-bootable",
            Assert.Throws<HoldfastException>(() => BootConfiguration.Choose(Machine, ["config"])).Code
        );

    [Fact]
    public void File_systems_that_are_not_restored_cannot_stop_the_boot()
    {
        const string Original =
            "# note\n/dev/vg/data /my\\040data xfs defaults\n/dev/sdb /big ext4 ro 0 2\nhost:/x /nfs nfs\n";

        Assert.Equal(Original.Replace("ro 0", "ro,nofail 0"), Fstab.ForOriginalLayout(Original, Machine));
        Assert.Equal(
            $"UUID={Guid.Empty} / ext4 defaults 0 1\n# note\n# Disabled by Holdfast: /dev/vg/data /my\\040data xfs defaults\n"
                + "/dev/sdb /big ext4 ro,nofail 0 2\nhost:/x /nfs nfs defaults,nofail\n",
            Fstab.ForSingleDisk(Original, Machine, Guid.Empty)
        );
    }

    [Fact]
    public void A_description_of_a_later_version_is_refused()
    {
        Assert.Equal(Machine.Volumes, MachineDescription.Parse(Machine.ToJson()).Volumes);
        Assert.Equal(
            "machine.too-new",
            Assert.Throws<HoldfastException>(() => MachineDescription.Parse("{\"version\":3}"u8.ToArray())).Code
        );
    }
}
