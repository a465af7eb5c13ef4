using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Tests.Nodes;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class HostNameTests
{
    [Theory]
    [InlineData("Web1.Example.com", "web1")]
    [InlineData("10.0.0.11", "10.0.0.11")]
    [InlineData("a..b", "a..b")]
    [InlineData("a.example,b.example", "a.example,b.example")]
    public void Only_a_host_name_is_reduced_to_its_first_label(string text, string name) =>
        Assert.Equal(name, NodeName.Normalize(text));
}
