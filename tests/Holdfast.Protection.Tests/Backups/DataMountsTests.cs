using Holdfast.Linux.Mounts;
using Holdfast.Protection.Coverage;

namespace Holdfast.Protection.Tests.Backups;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DataMountsTests
{
    [Theory]
    [InlineData("/srv/films", "xfs /dev/sdb", true)]
    [InlineData("/srv/films", "nfs4 nas:/films", true)]
    [InlineData("/srv/films", "cifs //nas/films", true)]
    [InlineData("/srv/films", "zfs tank/films", true)]
    [InlineData("/srv/role", "xfs /dev/sdb", false)]
    [InlineData("/srv/restored", "fuse.holdfast holdfast-instant", false)]
    [InlineData("/net/nas", "nfs4 nas:/films", false)]
    [InlineData("/var/lib/kubelet/pods/a", "ext4 /dev/sdb", false)]
    [InlineData("/home/anna/.local/share/containers/a", "ext4 /dev/sdb", false)]
    [InlineData("/srv/merged", "overlay overlay", false)]
    [InlineData("/srv/cache", "tmpfs tmpfs", false)]
    public void Only_disks_and_shares_that_are_meant_to_stay_count(string target, string source, bool counts)
    {
        var table = MountTable.Parse($"1 0 0:30 / /net rw - autofs auto.net rw\n2 0 0:31 / {target} rw - {source} rw");

        Assert.Equal(counts, DataMounts.In(table, own: ["/srv/role"]).Contains(target));
    }
}
