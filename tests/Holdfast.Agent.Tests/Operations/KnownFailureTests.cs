using Holdfast.Agent.Operations;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;

namespace Holdfast.Agent.Tests.Operations;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class KnownFailureTests
{
    [Theory]
    [InlineData("b", false)]
    [InlineData("c", true)]
    public void A_reboot_is_refused_if_the_next_owner_did_not_find_the_data(string failed, bool isAllowed)
    {
        var disk = new ResourceSpec { Name = new("data"), Type = "disk" };
        disk = disk with { Properties = disk.Properties.Add("device", PropertyValue.Of("/dev/sdb")) };
        var scene = Scene
            .Of("a", "b", "c")
            .Role("db", role => role with { PreferredOwners = [new("a"), new("b")], Resources = [disk] })
            .OnlineOn("db", "a");
        var record = new DataRecord
        {
            Role = new("db"),
            Resource = disk.Name,
            Kind = DataKind.FileSystem,
            Location = "/dev/sdb",
            Ids = ["right"],
            Mismatches = [new(new(failed), ["wrong"])],
        };
        var view = scene.View with { Data = scene.View.Data.Add(record.Unit(), new(record, 1)) };

        Assert.Equal(isAllowed, Outlooks.Reboot(view, scene.Seen, new("a")).Yes);
    }
}
