using System.Net;
using System.Net.Sockets;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Sites;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class GuestGuardTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_has_returned_since_the_plan_is_not_replaced(bool runsAgent)
    {
        using var original = new Socket(SocketType.Stream, ProtocolType.Tcp);
        original.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (runsAgent)
            original.Listen();
        var node = new LayoutNode("b", NodeKind.Member, true, "127.0.0.1", ((IPEndPoint)original.LocalEndPoint!).Port);
        var guest = new Guest(
            "node-b",
            "/d",
            node,
            new("id", "b", "machine", "b", default, 1),
            [],
            new(1, 1, "virtio")
        );
        var plan = new RecoveryPlan
        {
            Scenario = NodesPlanner.Scenario,
            Title = "",
            Cluster = "office",
            ClusterId = "c1",
            Parameters = new Dictionary<string, string>([
                guest.ToParameter(),
                new(NodesPlanner.SurvivorParameter, "a"),
            ]),
        };

        // Without a vault or an agent, a step that gets past the guard fails in another way.
        using var context = new DisasterRecoveryContext
        {
            Vault = null!,
            VaultLocation = "",
            Time = TimeProvider.System,
            Say = _ => { },
            Warn = _ => { },
        };
        var steps = new NodesScenario().StepsOf(plan).ToDictionary(step => step.Id);

        foreach (var id in (string[])["quorum", "evict"])
        {
            var refusal = await Assert.ThrowsAsync<HoldfastException>(() => steps[id].RunAsync(context, default));
            Assert.Equal("recover.node-running", refusal.Code);
        }
    }
}
