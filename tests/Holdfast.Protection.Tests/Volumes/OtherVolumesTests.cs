using Holdfast.Linux.Mounts;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Volumes;

namespace Holdfast.Protection.Tests.Volumes;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class OtherVolumesTests
{
    // The root is a btrfs, with a subvolume on /home; a disk was mounted over a folder on which another was.
    private static readonly (string Folder, string Device)[] Mounts =
        [("/", "0:30"), ("/proc", "0:4"), ("/home", "0:30"), ("/srv", "8:1"), ("/srv/films", "8:17"), ("/srv/old", "8:1"), ("/srv/old", "8:33"), ("/home/anna/stick", "8:49")];

    [Theory]
    [InlineData("/", "/home/anna/stick /proc /srv /srv/films /srv/old")]
    [InlineData("/home", "/home/anna/stick")]
    [InlineData("/srv", "/srv/films /srv/old")]
    [InlineData("/srv/films/new", "")]
    [InlineData("/ /srv", "/home/anna/stick /proc /srv/films /srv/old")]
    [InlineData("/ /srv/films/new", "/home/anna/stick /proc /srv/old")] // What a folder of the backup is in has to be gone through.
    public void Other_volumes_are_what_is_mounted_below_and_has_another_device(string folders, string others) =>
        Assert.Equal(others, string.Join(' ', OtherVolumes.Below(Mounts, folders.Split(' '))));

    [Fact]
    public void An_instant_restore_belongs_to_the_volume_beneath_it()
    {
        var mounts = MountTable.Parse(
            """
            1 0 0:30 / /srv rw - xfs /dev/sda rw
            2 1 0:31 / /srv/shop rw - fuse.holdfast holdfast-instant rw
            3 1 0:32 / /srv/disk rw - xfs /dev/sdb rw
            4 3 0:33 / /srv/disk rw - fuse.holdfast holdfast-instant rw
            5 1 0:34 / /srv/vault rw - fuse.holdfast holdfast rw
            """);

        Assert.Equal(["/srv/disk", "/srv/vault"], OtherVolumes.Below(mounts, ["/srv"]));
        Assert.Equal([31UL], new ulong[] { 31, 32, 33, 34 }.Where(device => InstantMounts.IsOnVolume(mounts, device, 30)));
    }

    [Fact]
    public void The_pattern_of_a_folder_fits_what_is_in_it_and_nothing_else_whatever_its_name()
    {
        var pattern = new PatternList([OtherVolumes.PatternOfContent(@"/mnt/a[1]*\b")]);

        Assert.True(pattern.Match(@"/mnt/a[1]*\b/file").Matches);
        Assert.False(pattern.Match(@"/mnt/a[1]*\b").Matches);
        Assert.False(pattern.Match(@"/mnt/a1x\b/file").Matches);
    }
}
