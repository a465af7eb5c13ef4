using Holdfast.Cluster.Devices;

namespace Holdfast.Cluster.Tests.Devices;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DeviceIdTests
{
    // Each device is WWID|part|UUID.
    [Theory]
    [InlineData("w||u", "w||u", false, true)]
    [InlineData("w|/p1|u", "w|/p1|", false, true)]
    [InlineData("w||u", "w|/p1|v", false, true)]
    [InlineData("w|/p1|u", "w|/p1/LVM-x|v", false, true)]
    [InlineData("w|/p1|u", "w|/p10|v", false, false)]
    [InlineData("w|/p1|u", "w|/p2|v", true, true)]
    [InlineData("w||u", "x||u", true, false)]
    [InlineData("w||u", "w||v", false, false)]
    [InlineData("||u", "w||U", false, true)]
    [InlineData("||u", "||v", true, false)]
    [InlineData("||", "||", true, false)]
    public void Two_devices_conflict_if_one_owner_could_harm_the_other(
        string one,
        string other,
        bool isReserved,
        bool conflict
    )
    {
        Assert.Equal(conflict, Parse(one).ConflictWith(Parse(other), isReserved) is not null);
        Assert.Equal(conflict, Parse(other).ConflictWith(Parse(one), isReserved) is not null);
    }

    private static DeviceId Parse(string text)
    {
        var parts = text.Split('|');
        return new(parts[0] is "" ? null : parts[0], parts[1], parts[2] is "" ? null : parts[2]);
    }
}
