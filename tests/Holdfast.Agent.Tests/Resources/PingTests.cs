using System.Net;
using Holdfast.Agent.Health;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class PingTests
{
    private static readonly RoleSpec Role = TestRole.Of("{ type: ip-address, address: 10.0.0.100/24, ping: 10.0.0.1 }");

    private readonly ReachabilityTracker _tracker = new(TestRole.Node);

    [Theory]
    [InlineData("[gateway, 10.0.0.1, 'fd00::1']", null)]
    [InlineData("[]", "must list 1 to 8 targets")]
    [InlineData("[router.example.org]", "is not an IP address or gateway")]
    [InlineData("[10.1]", "is not an IP address or gateway")]
    [InlineData("[10.0.0.100]", "always answers on the role's owner")]
    [InlineData("[127.0.0.1]", "always answers on the role's owner")]
    public void Targets_are_validated(string targets, string? problem)
    {
        var result = TestRole.Read($"it: {{ type: ip-address, address: 10.0.0.100/24, ping: {targets} }}");

        Assert.Equal(problem is null ? 0 : 1, result.Problems.Length);
        Assert.All(result.Problems, found => Assert.Contains(problem!, found.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_verdict_changes_after_three_pings_in_a_row()
    {
        var view = ClusterView.Empty;

        Assert.Null(Ping(view, "--"));
        Assert.Empty(Ping(view, "+--+--")!.Unreached);
        Assert.Equal("10.0.0.1", Assert.Single(Ping(view, "-++-++")!.Unreached));
        Assert.Empty(Ping(view, "+")!.Unreached);
    }

    [Fact]
    public void A_node_is_outranked_only_after_another_has_done_better_for_five_rounds()
    {
        Assert.False(Ping(WithOther(reaches: false), "----------")!.Outranked);
        Assert.False(Ping(WithOther(reaches: true), "-----")!.Outranked);
        Assert.True(Ping(WithOther(reaches: true), "-")!.Outranked);
        Assert.False(Ping(WithOther(reaches: false), "-")!.Outranked);
    }

    [Theory]
    [InlineData("10.0.0.100/24", 16)]
    [InlineData("10.0.0.100/32", 32)]
    [InlineData("10.0.0.100/8", 8)]
    [InlineData("10.1.0.100/24", 24)]
    public void An_address_in_the_nodes_subnet_gets_no_route_of_its_own(string address, int length)
    {
        var nic = new InterfaceState("eth0", 2, true, false, [], [])
        {
            Subnets = [new(IPAddress.Parse("10.0.7.1"), 16)],
        };
        Assert.True(IpPrefix.TryParse(address, out var prefix));

        Assert.Equal(prefix with { Length = length }, nic.AsSecondary(prefix));
    }

    private static ClusterView WithOther(bool reaches)
    {
        var (view, other) = (ClusterView.Empty, new NodeName("b"));
        var lease = new LeaseRecord
        {
            Node = other,
            Incarnation = 1,
            Nonce = "",
            Duration = default,
            Margin = default,
            State = LeaseState.Live,
            BootId = "",
        };
        var record = new NodeReachability(1, [new(Role.Name, reaches ? [] : ["10.0.0.1"], false)]);
        return view with
        {
            Leases = view.Leases.Add(other, new(lease, 1)),
            Reachability = view.Reachability.Add(other, new(record, 1)),
        };
    }

    private RoleReachability? Ping(ClusterView view, string answers) =>
        answers
            .Select(answer =>
                _tracker.Record(view, [Role], PingTarget.Of(Role).ToDictionary(target => target, _ => answer == '+'))
            )
            .ToList()[^1]
            .SingleOrDefault();
}
