using System.Net;
using Holdfast.Agent.Etcd;

namespace Holdfast.Agent.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class EtcdPrerequisitesTests
{
    [Theory]
    [InlineData("127.0.0.1:2379", true)]
    [InlineData("10.0.0.11:2380", true)]
    [InlineData("0.0.0.0:2379", true)]
    [InlineData("[::]:2380", true)]
    [InlineData("127.0.0.1:2380", false)]
    [InlineData("10.0.0.12:2379", false)]
    [InlineData("10.0.0.11:7443", false)]
    public void Only_a_listener_on_an_address_of_the_member_is_an_obstacle(string listener, bool inUse) =>
        Assert.Equal(inUse, EtcdPrerequisites.IsPortInUse(IPAddress.Parse("10.0.0.11"), [IPEndPoint.Parse(listener)]));
}
