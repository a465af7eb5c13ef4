using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.MySql), Slow]
public sealed class MariaDbRewindFailureTests(MariaDbLab lab) : IClassFixture<MariaDbLab>
{
    [ClusterFact]
    public async Task Refusals_and_a_failed_start_lose_no_row_and_the_REST_API_then_rewinds_the_stopped_role()
    {
        var time = await lab.InsertAsync(1);
        await lab.InsertAsync(2);
        var rewind = $"holdfast database rewind shop --target-time {time}";

        const string TooEarly = "holdfast database rewind shop --target-time 2020-01-01T00:00:00Z --dry-run";
        Assert.Contains("No base backup of database sales leads to 2020", await lab.RefusalAsync(TooEarly));
        await lab.RunAsync("fallocate -l $(($(df -B1 --output=avail /srv/shop | tail -1) - 1000000)) /srv/shop/fill");
        Assert.Contains("The restore needs", await lab.RefusalAsync($"{rewind} --dry-run"));
        await lab.RunAsync("rm /srv/shop/fill");

        const string Swap = $"mkdir /srv/shop/new; holdfast database swap {ShopLab.Data} /srv/shop/new /srv/shop/old";
        Assert.Contains("A server still runs", await lab.RefusalAsync(Swap));

        // Only a restored directory has this file.
        await lab.RunAsync("echo holdfast.cnf >/srv/refused");
        Assert.Contains("'holdfast recover cancel' returns role shop", await lab.RefusalAsync($"{rewind} --yes"));
        Assert.Contains("rewind of role shop", await lab.RunAsync("holdfast cluster status 2>&1 || true"));
        Assert.Contains("returns to its data directory", await lab.RunAsync("holdfast recover cancel --dry-run"));
        Assert.Contains("has its data from before the rewind", await lab.RunAsync("holdfast recover cancel --yes"));
        Assert.Equal("1,2", await lab.RowsAsync());

        await lab.RunAsync("rm /srv/refused; holdfast role stop shop --wait");
        var request =
            $$""" "scenario": "database", "vault": "main", "options": {"database": "shop", "as-of": "{{time}}"} """;
        var fingerprint = (await PostAsync("plan", request)).GetProperty("plan").Text("fingerprint");
        await PostAsync("start", $"{request}, \"fingerprint\": \"{fingerprint}\"");
        await lab.AwaitRecoveryJobAsync();
        Assert.Equal("1", await lab.RowsAsync());
    }

    private async Task<JsonElement> PostAsync(string operation, string fields) =>
        JsonElement.Parse(
            await lab.RunAsync(
                "curl -s --fail-with-body --unix-socket /run/holdfast/agent.sock -H 'Content-Type: application/json' "
                    + $"-d '{{{fields}}}' http://localhost/v1/management/service/api/v1/disaster-recovery/{operation}"
            )
        );
}
