using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class MountNeedsTests
{
    [Theory]
    [InlineData("ext4", "noatime", "|||")]
    [InlineData("ext4", "prjquota,quota", "|prjquota usrquota||")]
    [InlineData("ext4", "usrquota,usrjquota=aquota.user,jqfmt=vfsv1", "|||")]
    [InlineData("ext4", "journal_path=/dev/sdc", "|||journal_path=/dev/sdc")]
    [InlineData("ext3", "prjquota", "|||prjquota")]
    [InlineData("xfs", "prjquota,sunit=128,swidth=512,rtdev=/dev/sdc", "-d sunit=128,swidth=512|||rtdev=/dev/sdc")]
    [InlineData("btrfs", "subvol=/@/data/", "||@/data|")]
    [InlineData("btrfs", "subvol=data,subvolid=300", "||data|subvolid=300")]
    [InlineData("btrfs", "subvolid=256", "||data|")]
    [InlineData("btrfs", "subvolid=5", "|||")]
    [InlineData("btrfs", "subvol=../x", "|||subvol=../x")]
    public void An_older_snapshot_gets_what_the_role_declares(string type, string options, string expected) =>
        Assert.Equal(expected, Describe(new(type, 1L << 30, 512, options)));

    [Fact]
    public void A_snapshot_supplies_the_quotas_and_the_subvolume_that_no_option_names()
    {
        var facts = new SnapshotFacts { Disks = [new("db/data", "ext4", 4096, ["usrquota"], "/my data")] };
        var recorded = Assert.Single(SnapshotFacts.Parse(facts.Format()).Disks);

        Assert.Equal(4096, recorded.SectorBytes);
        Assert.Equal("|usrquota||", Describe(new("ext4", 1L << 30) { Recorded = recorded }));
        Assert.Equal("||my data|", Describe(new("btrfs", 1L << 30, 512, "subvolid=256") { Recorded = recorded }));
    }

    private static string Describe(FileSystemTarget target)
    {
        var features = MountNeeds.Of(target);
        IEnumerable<string?>[] parts =
        [
            features.Arguments,
            features.Quotas,
            [features.Subvolume],
            features.UnusableOptions,
        ];
        return string.Join('|', parts.Select(part => string.Join(' ', part)));
    }
}
