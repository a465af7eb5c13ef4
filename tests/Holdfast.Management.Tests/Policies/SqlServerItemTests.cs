using System.Text.Json;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Fleet;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class SqlServerItemTests
{
    private const string Yaml = """
        kind: Policy
        name: sql
        items: [{ directory: /stage, node: a, sql-server: { database: shop, full-every: 2d } }]
        fleet:
          - { machines: win, paths: ['D:\Stage'], sql-server: { database: crm, instance: '.\EXPRESS' } }
          - { machines: db, command: dump, file: shop.sql, min-size: 1KiB }
        vaults: [far]
        schedule: every 15m
        """;

    [Fact]
    public void Items_survive_yaml_and_json_and_the_preview_calls_them_experimental()
    {
        var json = JsonSerializer.Serialize(Read(PolicyText.Write(Read(Yaml))), PolicyJson.Default.Policy);
        var policy = JsonSerializer.Deserialize(json, PolicyJson.Default.Policy)!;

        var (nodes, fleet) = (PolicySamples.Compile(policy), FleetJobCompiler.Compile(new([policy]), [])!.Jobs);

        Assert.Empty(nodes.Problems);
        var backup = nodes.Jobs.Single(job => job.Purpose == "backup");
        Assert.Contains("sql-server", backup.Role.Resources.Single().Properties.Keys);
        Assert.Equal(2, nodes.Warnings.Count(one => one.Message.Contains("experimental", StringComparison.Ordinal)));
        Assert.Equal(("sqlserver", @".\EXPRESS"), (fleet[0].Kind, fleet[0].SqlServer!["instance"]));
        Assert.Equal(1024, fleet[1].MinBytes);
    }

    [Theory]
    [InlineData("node: a,", "", "'node' or 'with'")]
    [InlineData("node: a", "node: a, exclude: ['*.trn']", "needs every file")]
    [InlineData("machines: win", "machines: win, allow-empty: on", "needs every file")]
    [InlineData("paths: [", "paths: [/other, ", "exactly one staging directory")]
    [InlineData("[far]", "[far, near]", "one vault")]
    [InlineData("database: shop,", "", "name of one database")]
    [InlineData("instance: '.", "instance: 'other", "must be local")]
    [InlineData("2d", "weekly", "duration")]
    [InlineData("1KiB", "big", "size")]
    public void A_setting_that_could_lose_a_backup_is_refused(string valid, string invalid, string message)
    {
        var read = PolicyText.Read(Yaml.Replace(valid, invalid, StringComparison.Ordinal), "sql.yaml");

        Assert.Contains(message, Assert.Single(read.Problems).Message, StringComparison.Ordinal);
    }

    private static Policy Read(string yaml) => Assert.Single(PolicyText.Read(yaml, "sql.yaml").Policies);
}
