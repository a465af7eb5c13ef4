using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.MySql)]
public sealed class BinaryLogItemTests
{
    private const string Yaml = """
        kind: Policy
        name: databases
        items:
          - { database: wiki, node: a, server: { engine: mariadb, data: /wiki } }
          - { database: shop, node: a, server: { engine: mariadb, data: /shop, binary-log: on } }
        fleet:
          - { name: blog, machines: web, database: blog, engine: mariadb, data: /blog }
          - { name: crm, machines: web, database: crm, engine: mysql, data: /crm }
        vaults: [far]
        schedule: every 1h
        rpo: 30s
        """;

    private static Policy Policy => Assert.Single(PolicyText.Read(Yaml, "databases.yaml").Policies);

    [Fact]
    public void Only_what_released_nodes_lack_needs_the_new_format() =>
        Assert.Equal(
            ["binary-log", "rpo: 30s", "engine: mysql"],
            PolicyFormats
                .FindNewKeys(Policy, PolicySamples.Compile(Policy))
                .Where(key => key.Format > 3)
                .Select(key => key.Key)
        );

    [Fact]
    public void Two_servers_of_a_node_cannot_share_a_name()
    {
        var twins = Policy with { Things = [.. Policy.Things.Select(item => item with { Name = "shop" })] };

        Assert.Contains("repeats the name", Assert.Single(PolicySamples.Compile(twins).Problems).Message);
    }

    [Fact]
    public void Only_an_item_that_asks_for_its_log_gets_a_log_job() =>
        Assert.Single(PolicySamples.Compile(Policy).Jobs, job => job.Purpose == "log");
}
