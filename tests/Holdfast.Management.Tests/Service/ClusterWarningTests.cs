namespace Holdfast.Management.Tests.Service;

/// <summary>Has its own cluster, because it stops it.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ClusterWarningTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    public async Task The_details_repeat_the_warnings_in_order_and_add_their_actions()
    {
        await dev.Admin.PostAsync("cluster/stop", new { });

        var cluster = await dev.Admin.GetAsync("cluster");

        var details = cluster.GetProperty("warningDetails").EnumerateArray().ToList();
        Assert.Equal(
            cluster.GetProperty("warnings").EnumerateArray().Select(warning => warning.GetString()),
            details.Select(warning => warning.Text("message"))
        );
        Assert.Equal("cluster", details[0].GetProperty("action").Text("subject"));
    }
}
