using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.PostgresOperations), Slow]
public sealed class PostgresRewindFailureTests(PostgresLab lab) : IClassFixture<PostgresLab>
{
    private const string Cancel = "holdfast recover cancel --yes";

    [ClusterFact]
    public async Task A_failed_restore_and_a_wrong_point_lose_no_row_and_a_lost_directory_returns()
    {
        var first = await lab.InsertAsync(1);
        var second = await lab.InsertAsync(2);
        await lab.SaveLogAsync();
        var start = await lab.QueryAsync("select pg_postmaster_start_time()");

        // The plan cannot know that the server has no newer WAL.
        var idle = await lab.RunAsync("date -u +%FT%T.%6NZ");
        Assert.Contains("The WAL in the vault ends at", await lab.RefusalAsync(Rewind(idle)));
        Assert.Equal(start, await lab.QueryAsync("select pg_postmaster_start_time()"));
        Assert.Equal("", await lab.RunAsync("find /srv/shop -maxdepth 1 -name 'data.*'"));

        var third = await lab.InsertAsync(3);
        await lab.InsertAsync(4);
        await lab.RunAsync($"echo -c recovery_target_time={first.TrimEnd('Z')}+00 >/srv/options");
        Assert.Contains("but the plan includes the WAL at", await lab.RefusalAsync(Rewind(second)));
        await lab.RunAsync($": >/srv/options; {Cancel}");
        Assert.Equal("1,2,3,4", await lab.RowsAsync());

        await lab.InsertAsync(5);
        await lab.SaveLogAsync();
        var latest = $"holdfast database restore sales --target /srv/copy {ShopLab.Vault} --dry-run --json 2>/dev/null";
        Assert.Equal(1, JsonElement.Parse(await lab.RunAsync(latest)).GetProperty("timeline").GetInt32());
        await lab.RunAsync(
            $"holdfast role stop shop --wait; mount /dev/shared/shop /mnt; rm -r /mnt/data; umount /mnt"
        );
        await lab.RefusalAsync("holdfast role start shop --wait");
        await lab.RunAsync(Rewind(third));
        Assert.Equal("1,2,3", await lab.RowsAsync());
    }

    private static string Rewind(string time) => $"holdfast database rewind shop --target-time {time} --yes";
}
