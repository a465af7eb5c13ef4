using System.Net;
using System.Net.Sockets;
using Holdfast.Blocks.Machines;

namespace Holdfast.Blocks.Tests.Machines;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class FirstBootTests
{
    [Fact]
    public async Task The_wait_before_a_join_ends_when_the_store_accepts_a_connection()
    {
        using var store = new TcpListener(IPAddress.Loopback, 0);
        store.Start();

        var wait = await TestProcess.RunAsync("sh", ["-c", FirstBoot.AwaitPort((IPEndPoint)store.LocalEndpoint)]);

        wait.Succeeded();
        Assert.True(store.Pending());
    }
}
