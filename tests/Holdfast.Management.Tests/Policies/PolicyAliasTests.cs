using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyAliasTests
{
    private const string Header = "kind: Policy\nname: gold\nvaults: [main]\nschedule: every 1h\n";

    [Fact]
    public void Aliases_produce_the_same_policy()
    {
        var original = Read("things: [{ tree: /srv }]\nverification: { proof: every 6h, scratch: /scratch }");
        var aliased = Read("items: [{ directory: /srv }]\nverification: { verify: every 6h, scratch: /scratch }");

        Assert.Equal(original, aliased);

        static string Read(string yaml)
        {
            var (policies, problems) = PolicyText.Read(Header + yaml, "p.yaml");
            Assert.Empty(problems);
            return PolicyText.Write(Assert.Single(policies));
        }
    }

    [Theory]
    [InlineData("items: [{ tree: /a }]\nthings: [{ tree: /b }]", "only one")]
    [InlineData("items: [{ tree: /a, directory: /b }]", "only one")]
    [InlineData("items: [{ tree: relative }]", "items[0]")]
    [InlineData("things: [{ tree: relative }]", "things[0]")]
    [InlineData("items: [{ directory: /a, image: /b }]", "both directory and image")]
    [InlineData("items: [{ directory: /a, nodes: b }]", "in a protected item")]
    [InlineData("itmes: [{ tree: /a }]", "'items'")]
    public void Errors_use_the_keys_of_the_file(string yaml, string expected)
    {
        var (_, problems) = PolicyText.Read(Header + yaml, "p.yaml");

        Assert.Contains(expected, Assert.Single(problems).ToString(), StringComparison.Ordinal);
    }
}
