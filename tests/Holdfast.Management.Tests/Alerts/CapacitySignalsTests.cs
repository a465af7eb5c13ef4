using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Alerts;
using Holdfast.Management.Capacity;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class CapacitySignalsTests
{
    [Theory]
    [InlineData(500, 0, "")]
    [InlineData(500, 100, "")]
    [InlineData(80, 0, "disk-low")]
    [InlineData(500, 140, "disk-low")]
    [InlineData(500, 200, "disk-low disk-nearly-full")]
    [InlineData(0, 0, "disk-low disk-nearly-full")]
    public void The_default_rules_judge_the_space_that_is_left_in_three_days(long free, long perDay, string rules)
    {
        var signal = Assert.Single(Of([new("nas", null, 1000 - free, free, BytesPerDay: perDay)]));

        var applying = DefaultAlertRules.All.Where(rule =>
            rule.Trigger == signal.Trigger && AlertThreshold.Applies(rule, signal)
        );
        Assert.Equal(("vault:nas", rules), (signal.Subject, string.Join(' ', applying.Select(rule => rule.Name))));
    }

    [Fact]
    public void A_small_vault_on_a_disk_that_other_files_fill_is_nearly_full() =>
        Assert.Equal(2, Assert.Single(Of([new("nas", null, 1, 20) { TotalBytes = 1000 }])).Value);

    [Fact]
    public void Storage_that_reports_no_free_space_raises_nothing() => Assert.Empty(Of([new("s3", null, 1000)]));

    [Fact]
    public void An_alert_stays_while_its_vault_cannot_be_measured_and_ends_with_the_vault()
    {
        var open = Of([new("nas", null, 990, 10)]);

        Assert.Equal(open, Of([new("nas", Note: "It is unreachable.")], open));
        Assert.Empty(Of([], open));
    }

    [Fact]
    public void A_forecast_stays_after_a_restart_until_the_history_is_read()
    {
        var open = Of([new("nas", null, 500, 500, BytesPerDay: 200)]);

        Assert.Same(open[0], CapacitySignals.Of([new("nas", null, 500, 500)], open, _ => false).Single());
        Assert.Equal(50, Of([new("nas", null, 500, 500)], open)[0].Value);
    }

    [Fact]
    public void A_fleet_machine_is_reported_only_if_its_quota_is_the_limit()
    {
        var open = Of([new("fleet server", null, 900, 100), new("fleet:a", null, 99, 1), new("fleet:b", null, 9, 100)]);

        Assert.Equal(["fleet-disk", "fleet-quota:a"], open.Select(signal => signal.Subject));
        Assert.Equal(open, Of([new("fleet server", Note: "It is silent.")], open));
    }

    private static List<AlertSignal> Of(VaultCapacity[] vaults, List<AlertSignal>? open = null) =>
        [.. CapacitySignals.Of(vaults, open ?? [], _ => true)];
}
