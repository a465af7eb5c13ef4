using System.Net;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class LinkOutageTests
{
    private const int Never = int.MaxValue;
    private const string Down = "interface eth0 is down";

    private readonly SkippingTime _time = new();

    [Theory]
    [InlineData(3, 3, "b", 3, null)] // The switch restarts.
    [InlineData(3, 0, "b", 3, null)] // Only this port flaps.
    [InlineData(32, 30, "b", 32, null)] // The ports return one by one.
    [InlineData(20, 0, "c", 20, null)] // The node with a link is no possible owner.
    [InlineData(Never, 0, "b", 4, Down)]
    [InlineData(Never, Never, "b", 45, Down)]
    public async Task A_running_address_fails_only_when_a_failover_helps_or_the_outage_lasts(
        int ownLinkAt,
        int peerLinkAt,
        string peer,
        int decidedAt,
        string? problem
    )
    {
        await using var leash = new FakeLeash();

        var result = await Create(leash, "10.77.0.100", ownLinkAt, peerLinkAt, peer).CheckAsync(default);

        Assert.Equal((problem, TimeSpan.FromSeconds(decidedAt)), (result, _time.Elapsed));
        Assert.Equal(problem is null, leash.Calls.Contains(new FakeLeash.Announced()));
    }

    [Fact]
    public async Task A_start_waits_while_no_node_has_a_link()
    {
        await using var leash = new FakeLeash();

        await Create(leash, "10.77.0.1", ownLinkAt: 3, peerLinkAt: 3, "b").OnlineAsync(default);

        Assert.IsType<AddressRequest>(Assert.Single(leash.Calls));
    }

    [Fact]
    public async Task A_start_fails_at_once_when_another_node_has_a_link()
    {
        await using var leash = new FakeLeash();
        var resource = Create(leash, "10.77.0.1", ownLinkAt: Never, peerLinkAt: 0, "b");

        var failure = await Assert.ThrowsAsync<HoldfastException>(() => resource.OnlineAsync(default));

        Assert.Equal(("resource.interface-down", TimeSpan.Zero), (failure.Code, _time.Elapsed));
    }

    private AddressResource Create(FakeLeash leash, string present, int ownLinkAt, int peerLinkAt, string peer)
    {
        var role = TestRole.Of("{ type: ip-address, address: 10.77.0.100/24, duplicate-check: 0s }");
        var peers = new FakePeers { Linked = () => _time.Elapsed.TotalSeconds >= peerLinkAt ? [new(peer)] : [] };
        var context = TestRole.Context(role with { PossibleOwners = [new("a"), new("b")] }, leash, peers: peers);
        return new(context with { Time = _time }, "tag", () =>
            [new("eth0", 2, _time.Elapsed.TotalSeconds >= ownLinkAt, false, [], [IPAddress.Parse(present)])]
        );
    }
}
