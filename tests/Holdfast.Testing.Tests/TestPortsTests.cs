using System.Net;
using System.Net.Sockets;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class TestPortsTests
{
    [Fact]
    public void Reserved_ports_are_free_for_a_server_but_not_for_another_test()
    {
        foreach (var port in Enumerable.Range(TestPorts.Reserve(3), 3))
        {
            Assert.False(TestPorts.TryReserve(port));
            using var server = new TcpListener(IPAddress.Loopback, port);
            server.Start();
        }
    }

    [Fact]
    public void A_port_in_use_is_not_reserved()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();

        Assert.False(TestPorts.TryReserve(((IPEndPoint)server.LocalEndpoint).Port));
    }
}
