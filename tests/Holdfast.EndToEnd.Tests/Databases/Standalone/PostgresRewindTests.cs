using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.PostgresOperations), Slow]
public sealed class PostgresRewindTests(PostgresLab lab) : IClassFixture<PostgresLab>
{
    [ClusterFact]
    public async Task Repeated_rewinds_give_the_rows_of_each_time_although_a_client_writes_during_each_restore()
    {
        await lab.QueryAsync("create table visits (id int)");
        await lab.RunAsync(
            "while :; do runuser -u postgres -- psql -h /srv/shop/data -c 'insert into visits values (1)' || :; "
                + "sleep 0.5; done >/dev/null 2>&1 &"
        );

        await lab.RewindRepeatedlyAsync();
    }
}
