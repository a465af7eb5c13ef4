using Holdfast.Linux.Mounts;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class MountTableTests
{
    [Fact]
    public void Escapes_optional_fields_and_both_kinds_of_read_only_are_parsed()
    {
        const string Table = """
            22 1 8:1 / /a\040📁\134040 rw shared:1 master:2 - ext4 /dev/x\043y rw
            23 1 8:2 / /view ro,relatime - xfs /dev/sda2 rw
            24 1 8:3 / /damaged rw - ext4 /dev/sda3 ro,errors=remount-ro
            25 1 0:40 / /unnamed rw - tmpfs  rw
            26 1 8:4 / /truncated rw - ext4

            """;

        Assert.Equal(
            [
                new("22", "8:1", @"/a 📁\040", "ext4", "/dev/x#y", false, false) { Options = "rw" },
                new("23", "8:2", "/view", "xfs", "/dev/sda2", true, false) { Options = "rw" },
                new("24", "8:3", "/damaged", "ext4", "/dev/sda3", true, true) { Options = "ro,errors=remount-ro" },
                new("25", "0:40", "/unnamed", "tmpfs", "", false, false) { Options = "rw" },
            ],
            MountTable.Parse(Table)
        );
    }

    [Fact]
    public void A_mount_is_found_through_a_symbolic_link_but_not_below_its_mount_point()
    {
        Assert.Equal("proc", MountTable.At("/proc/self/root/proc/")?.FileSystem);
        Assert.Null(MountTable.At("/proc/self"));
    }
}
