using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.MySql), Slow]
public sealed class MariaDbRewindTests(MariaDbLab lab) : IClassFixture<MariaDbLab>
{
    [ClusterFact]
    public async Task Repeated_rewinds_give_the_rows_of_each_time_and_a_time_before_the_new_base_is_refused()
    {
        await lab.RewindRepeatedlyAsync();

        var started = await lab.RunAsync($"date -u -r {ShopLab.Data}/mariadb.sock +%FT%T.%6NZ");
        var refusal = await lab.RefusalAsync($"holdfast database rewind shop --target-time {started} --yes");

        Assert.Contains("no base backup ended between then and the target. Choose an earlier time, or one", refusal);
        Assert.Equal("1,2,3,6", await lab.RowsAsync());
    }
}
