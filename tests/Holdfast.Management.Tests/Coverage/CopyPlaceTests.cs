using System.Net;
using System.Text.Json;
using Holdfast.Contracts.Coverage;
using Holdfast.Management.Coverage;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CopyPlaceTests
{
    private const string Disk = "disk:shop/data";
    private readonly CoverageWorld _world = new();

    public CopyPlaceTests()
    {
        _world.Hosts["nas"] = [IPAddress.Parse("192.0.2.7")];
        _world.Hosts["alias"] = [IPAddress.Parse("10.0.0.1")];
        _world.Volumes["a"] =
        [
            .. _world.Volumes["a"],
            new(["/mnt/nas"], "nas:/export", "nfs4", []),
            new(["/mnt/self"], "10.0.0.1:/export", "nfs4", []),
            new(["/mnt/odd"], "odd", "fuse.odd", []),
        ];
        _world.Disk("store", "disk", "/srv/store");
        _world.Resource("store", "address", "ip-address", "address=10.0.0.50/24");
        _world.Resource("store", "server", "vault-server", "path=/srv/store/vaults", "append-only=yes");
        _world.Resource("shop", "address", "ip-address", "address=10.0.0.51/24");
        _world.Resource("shop", "server", "vault-server", "path=/srv/shop/vaults");
    }

    [Theory]
    [InlineData("/srv/vault", "a", false, null, false)]
    [InlineData("/srv/vault", "b", true, null, false)]
    [InlineData("/srv/vault", "unreported", null, null, false)]
    [InlineData("/srv/shop/vault", "a", false, false, false)]
    [InlineData("/srv/store/vault", "a", true, null, false)]
    [InlineData("/mnt/nas/vault", "a", true, null, false)]
    [InlineData("/mnt/self/vault", "a", false, null, false)]
    [InlineData("/mnt/odd/vault", "a", null, null, false)]
    [InlineData("rest:https://nas:8000/x", "a", true, true, null)]
    [InlineData("s3:nas/bucket", "a", true, true, null)]
    [InlineData("sftp:user@nas:/vault", "a", true, true, false)]
    [InlineData("sftp:ssh-alias:/vault", "a", null, null, false)]
    [InlineData("rclone:remote:vault", "a", null, null, null)]
    [InlineData("rest:http://127.0.0.1:8000/x", "a", false, null, null)]
    [InlineData("rest:http://[::1]:8000/x", "a", false, null, null)]
    [InlineData("rest:http://alias:8000/x", "b", false, null, null)]
    [InlineData("rest:http://172.16.0.1:8000/x", "a", false, null, null)]
    [InlineData("rest:http://10.0.0.50:8000/x", "a", true, null, true)]
    [InlineData("rest:http://10.0.0.51:8000/x", "a", false, false, false)]
    public void Only_an_observed_place_counts_as_off_the_node(
        string location,
        string listedOn,
        bool? offNode,
        bool? offStorage,
        bool? immutable
    )
    {
        _world.UseVault(location, listedOn);
        _world.Snapshot();

        var item = _world[Disk];

        Assert.Equal((offNode, offStorage, immutable), (item.OffNode, item.OffStorage, item.Immutable));
        Assert.Equal(offNode == false ? offNode : null, item.OffSite);
        Assert.Equal(offNode == true ? null : CoverageGap.NoOffNodeCopy, _world.GapsOf(Disk).SingleOrDefault());
    }

    [Theory]
    [InlineData("/srv/vault", false)]
    [InlineData("/data/vault", true)]
    public void Another_disk_of_the_same_node_is_other_storage_but_still_a_gap(string location, bool offStorage)
    {
        _world.UseVault(location);
        _world.Job("home", "a", location, "run=backup", "paths=/home");
        _world.Snapshot(paths: ["/home"]);

        var item = _world["directory:/home@a"];

        Assert.Equal(((bool?)offStorage, false), (item.OffStorage, item.Protected));
    }

    [Fact]
    public void A_server_that_also_provides_the_disk_is_the_same_storage()
    {
        _world.Disk("lun", "disk", "/srv/lun", "iscsi://192.0.2.9/iqn.x/0");
        _world.Snapshot(paths: ["/srv/lun"]);

        Assert.False(_world["disk:lun/disk"].OffStorage);
    }

    [Fact]
    public void A_disk_that_only_the_datas_node_can_attach_is_on_that_node()
    {
        _world.Change("store", role => role with { PossibleOwners = [new("a")] });
        _world.UseVault("/srv/store/vault");
        _world.Snapshot();

        Assert.False(_world[Disk].OffNode);
    }

    [Fact]
    public void The_inventory_of_a_machine_is_read_without_the_disks_of_roles()
    {
        var volumes = LocalVolume.Parse(
            JsonElement.Parse(
                """
                [{"device":"/dev/sda1","fileSystem":"ext4","mounts":[{"path":"/"}],"disks":[{"name":"/dev/sda"}],"sharedVolumeId":null},
                 {"device":"//nas/share","fileSystem":"cifs","mounts":[{"path":"/mnt"}],"disks":[]},
                 {"device":"/dev/sdb","fileSystem":"xfs","mounts":[{"path":"/srv"}],"sharedVolumeId":"shop/data"}]
                """
            )
        );

        Assert.Equal(
            [(true, (string?)null), (false, "nas")],
            volumes.Select(volume => (volume.IsLocal, volume.Server))
        );
    }
}
