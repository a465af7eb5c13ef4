using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Monitoring;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class PrometheusRuleTests
{
    [Fact]
    public async Task Every_shipped_rule_has_a_unit_test_that_passes()
    {
        var rules = PrometheusServer.Shipped("prometheus-rules.yml");
        var tests = Path.Join(DevService.Root(), "tests/Holdfast.Management.Tests/Monitoring/rules.test.yml");

        await RecoverySteps.RunAsync("promtool", "check", "rules", "--lint-fatal", rules);
        await RecoverySteps.RunAsync("promtool", "test", "rules", tests);

        Assert.Equal(ValuesOf(rules, "- alert: "), ValuesOf(tests, "- alertname: "));
    }

    [Fact]
    public Task The_example_configuration_is_valid() =>
        RecoverySteps.RunAsync(
            "promtool",
            "check",
            "config",
            "--syntax-only",
            PrometheusServer.Shipped("prometheus.yml")
        );

    private static string[] ValuesOf(string file, string key) =>
        [.. File.ReadLines(file).SelectMany(line => line.Split(key).Skip(1)).Distinct().Order()];
}
