using System.Net;
using Holdfast.Linux.Network;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class LoopbackPeerTests
{
    private const string Server = "0100007F:1F40";
    private const string Client = "0100007F:C000";

    [Theory]
    [InlineData(Client, Server, 1000, 4711, 1000u)]
    [InlineData($"0000000000000000FFFF0000{Client}", $"0000000000000000FFFF0000{Server}", 1000, 4711, 1000u)]
    [InlineData(Server, Client, 0, 4711, null)] // The server's own end.
    [InlineData("0200007F:C000", Server, 0, 4711, null)] // Root's connection from the same port of another address.
    [InlineData(Client, Server, 0, 0, null)] // The client has sent its request and closed the socket.
    public void Only_the_clients_open_socket_names_its_account(
        string own,
        string peer,
        int user,
        int inode,
        uint? owner
    )
    {
        var row = $"   1: {own} {peer} 01 00000000:00000000 00:00000000 00000000  {user}        0 {inode} 1 0 20 4";

        var found = LoopbackPeer.FindOwner([row], new(IPAddress.Loopback, 0xC000), new(IPAddress.Loopback, 8000));

        Assert.Equal(owner, found);
    }
}
