using Holdfast.EndToEnd.Tests.Labs;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

[Tier(Tier.Lab), Area(Area.MySql), Slow]
public sealed class MariaDbRewindTests(MariaDbLab lab) : IClassFixture<MariaDbLab>
{
    [ClusterFact]
    public Task Repeated_rewinds_give_the_rows_of_each_time() => lab.RewindRepeatedlyAsync();
}
