using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.ImageFiles.HelperVm;

namespace Holdfast.Blocks.Tests.ImageFiles;

[Tier(Tier.Quick), Area(Area.Images)]
public sealed class GuestPathTests
{
    private static readonly BlockReport Report = new(
        [
            Device("sdb", null, "disk") with
            {
                Address = "2:0:0:0",
            },
            Device("sdb1", "sdb", "part", "ext4"),
            Device("sdb2", "sdb", "part", "crypto_LUKS"),
            Device("dm-0", "sdb2", "crypt", "btrfs"),
            Device("sdb3", "sdb", "part", "crypto_LUKS"),
            Device("sdb4", "sdb", "part") with
            {
                PartitionType = "0x5",
            },
            Device("sda", null, "disk", "xfs") with
            {
                Address = "2:0:1:0",
            },
            Device("sdc", null, "disk", "ext2") with
            {
                Address = "2:0:2:0",
            },
        ],
        new Dictionary<string, string>
        {
            ["/dev/disk/by-uuid/1a"] = "sdb2",
            [@"/dev/disk/by-label/my\x20data"] = "sda",
        },
        [new("vg", "lost", "public"), new("vg", "pool", "private")],
        []
    );

    private static readonly VolumeLayout Layout = new(Report, diskCount: 2);

    [Fact]
    public void Volumes_are_named_by_position_and_the_helpers_own_disk_is_hidden() =>
        Assert.Equal(
            ["/p1 sdb1 True", "/p2 dm-0 True", "/p3 sdb3 False", "/disk2 sda True", "/lvm/vg/lost  False"],
            Layout.FindVolumes(hasKeys: true).Select(one => $"{one.Path} {one.Device?.Name} {one.Problem is null}")
        );

    [Theory]
    [InlineData("/dev/sda1 /mnt ext4", "/sdb1/file")]
    [InlineData("/dev/nvme0n1p1\t/mnt/\text4", "/sdb1/file")]
    [InlineData("/dev/xvdb /mnt xfs", "/sda/file")]
    [InlineData(@"LABEL=my\040data /mnt xfs", "/sda/file")]
    [InlineData("/dev/mapper/secret /mnt btrfs defaults", "/dm-0/@/file")]
    [InlineData("/dev/mapper/secret /mnt btrfs subvol=/@home", "/dm-0/@home/file")]
    [InlineData("UUID=\"1a\" /mnt btrfs subvolid=257", "/dm-0/@home/file")]
    [InlineData("/dev/sda1 /mnt ext4\n/dev/sdb /mnt xfs", "/sda/file")]
    [InlineData("/dev/sdb /data xfs\n/data/www /mnt none bind", "/sda/www/file")]
    [InlineData("# /dev/sda1 /mnt ext4\nnas:/a /mnt nfs\n/dev/sr0 /mnt iso9660 noauto", "/root/mnt/file")]
    [InlineData("/dev/sda3 /mnt ext4", "it is mounted from /p3, which holds a LUKS")]
    [InlineData("/dev/sdc /mnt ext2", "it is mounted from /dev/sdc, which is not in the image")]
    [InlineData("UUID=2b /mnt ext4 nofail", "it is mounted from UUID=2b, which is not in the image")]
    [InlineData("UUID=1a /mnt btrfs subvol=gone", "it is mounted from a subvolume that /p2 does not have")]
    public void A_path_leads_to_the_volume_that_fstab_names(string fstab, string expected)
    {
        Subvolume[] subvolumes = [new("256", "/@", IsDefault: true), new("257", "/@home", IsDefault: false)];
        var table = new GuestMountTable(Report, Layout, Layout.FindVolumes(hasKeys: true), _ => subvolumes);
        var map = new PathMap(table.Read("/root", fstab, "secret UUID=1a none luks").Entries);
        string? found = null;

        var error = Record.Exception(() => found = map.Resolve("/mnt/file"));

        Assert.StartsWith(expected, found ?? error?.Message);
    }

    [Theory]
    [InlineData(@"c:\Users\Anna", "/C:/Users/Anna")]
    [InlineData("//d:/a//b/", "/D:/a/b")]
    [InlineData(@"/etc/back\slash", @"/etc/back\slash")]
    public void Paths_have_one_spelling(string typed, string expected) =>
        Assert.Equal(expected, GuestPathText.Join(GuestPathText.Split(typed)));

    [Fact]
    public void No_name_from_a_helper_can_leave_its_directory()
    {
        var names = ImageNodes.Sort(((string[])["..", "../etc", "a", "b", "b", "", "."]).Select(ImageNodes.Directory));

        Assert.Equal(["a"], names.Where(node => !node.IsUnreadable).Select(node => node.Name));
        Assert.Equal(["?", "?.", "?..", "?..?etc", "a", "b"], names.Select(node => node.Name));
    }

    private static BlockDevice Device(string name, string? parent, string type, string? content = null) =>
        new()
        {
            Name = name,
            Parent = parent,
            Type = type,
            Content = content,
            Uuid = name,
        };
}
