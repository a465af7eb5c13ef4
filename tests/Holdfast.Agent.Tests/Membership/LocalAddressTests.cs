using Holdfast.Agent.Membership;
using Holdfast.Cluster;

namespace Holdfast.Agent.Tests.Membership;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class LocalAddressTests
{
    [Theory]
    [InlineData("FD00:0:0::5", "fd00::5")]
    [InlineData("[fd00::5]", "fd00::5")]
    [InlineData("10.5", "10.0.0.5")]
    public void An_address_has_one_spelling_since_nodes_are_compared_by_it(string written, string right)
    {
        var refused = Assert.Throws<HoldfastException>(() => LocalAddress.Require(written));

        Assert.Equal(("address.invalid", $"Write it as {right}."), (refused.Code, refused.Hint));
    }
}
