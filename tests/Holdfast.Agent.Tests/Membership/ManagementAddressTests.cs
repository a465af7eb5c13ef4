using System.Net;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster;

namespace Holdfast.Agent.Tests.Membership;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class ManagementAddressTests
{
    private static readonly InterfaceState[] Interfaces =
    [
        new("lo", 1, IsUp: true, IsLoopback: true, [], [IPAddress.Loopback]),
        new("eth0", 2, IsUp: true, IsLoopback: false, [], [IPAddress.Parse("10.0.0.11")]),
    ];

    [Theory]
    [InlineData("10.0.0.10", "For example: 10.0.0.10/24.")]
    [InlineData("10.9.0.10/24", "This machine has 10.0.0.11.")]
    [InlineData("10.0.0.11/24", "Choose an unused address in the same subnet, or omit --management-address: every node also serves the console.")]
    public void An_address_that_the_service_could_not_have_is_refused_before_there_is_a_cluster(string address, string hint)
    {
        var refused = Assert.Throws<HoldfastException>(() => ManagementAddress.Require(address, Interfaces));

        Assert.Equal(("management.address", hint), (refused.Code, refused.Hint));
    }

    [Fact]
    public void A_free_address_in_a_subnet_of_this_machine_is_taken() => ManagementAddress.Require("10.0.0.10/24", Interfaces);
}
