using Holdfast.Agent.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Simulation.Stores;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Fencing;

/// <summary>Three nodes with power switches, and a role each on a and b whose lost owner has to be switched off before it starts elsewhere.</summary>
[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class PowerKeeperTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(10);

    [Fact]
    public void After_a_power_cut_the_role_goes_on_by_itself_and_the_machine_stays_off() => Play(async (simulation, cluster, switches) =>
    {
        cluster["a"].PowerOff();
        await simulation.Until(() => cluster.RunsOn("on-a") is not null, Soon, "another node runs it");
        await simulation.Delay(Soon);

        Assert.Equal(["b status a", "b off a", "b status a"], switches.Asked); // One node, once.
        Assert.True(LeaseOf(cluster, "a") is { ConfirmedDown: true, PowerCut.By.Value: "b" });
        Assert.Contains(cluster["b"].Journal.Last(1000), item => item.Kind == "node.switched-off");
    });

    [Fact]
    public void A_machine_that_is_cut_off_is_switched_off_and_on_again_and_shoots_nobody_itself() => Play(async (simulation, cluster, switches) =>
    {
        var kernel = cluster["a"].Kernel;
        cluster["a"].Store.Cut(); // It lives, and sees b and c as silent: the role of b as one to be taken.
        await simulation.Until(() => cluster.RunsOn("on-a") is { } now && now != "a", Soon, "another node runs it");

        Assert.True(kernel.IsDead);
        Assert.All(switches.Asked, asked => Assert.EndsWith(" a", asked, StringComparison.Ordinal));
        cluster["a"].Store.Heal();
        await simulation.Until(() => switches.Asked.Contains("b on a") && cluster["a"].Agent?.Keeper.Holds == true, Soon, "it is back");
    });

    [Fact]
    public void Who_cannot_tell_whether_the_store_took_its_attempt_does_nothing() => Play(async (simulation, cluster, switches) =>
    {
        cluster["b"].Store.Directed = transaction => SaysWhoActs(transaction) ? CommitFault.LostRequest : null;

        cluster["a"].PowerOff();
        await simulation.Until(() => cluster.RunsOn("on-a") is not null, TimeSpan.FromSeconds(30), "another node runs it");

        Assert.All(switches.Asked, asked => Assert.StartsWith("c ", asked, StringComparison.Ordinal));
    });

    [Fact]
    public void A_machine_that_is_back_before_its_switch_answered_is_left_alone() => Play(async (simulation, cluster, switches) =>
    {
        switches.Takes = TimeSpan.FromSeconds(8);
        cluster["a"].PowerOff();
        await simulation.Until(() => switches.Asked.Count > 0, Soon, "its switch is asked");

        await cluster["a"].BootAsync();
        await simulation.Until(() => cluster["a"].Agent!.Keeper.Holds, TimeSpan.FromSeconds(5), "it has a new incarnation");
        await simulation.Delay(TimeSpan.FromMinutes(1));

        Assert.Equal(["b status a"], switches.Asked);
        Assert.False(cluster["a"].Kernel.IsDead);
    });

    public static TheoryData<string, int?, int?> Failures => new()
    {
        { "it was not switched off, whatever its status", 1, 2 },
        { "the agent did not answer", null, 2 },
        { "it is still on", 0, 0 },
        { "its status cannot be told", 0, 1 },
        { "its status is not told in time", 0, null },
    };

    [Theory]
    [MemberData(nameof(Failures))]
    public void What_failed_is_not_taken_for_done_but_tried_again_and_told(string why, int? off, int? status) => Play(async (simulation, cluster, switches) =>
    {
        switches.Instead = action => action switch { "off" => new(off, "no route to host"), "status" => new(status, "no route to host"), _ => null };
        cluster["a"].PowerOff();
        await simulation.Until(() => switches.Asked.Contains("c off a") && switches.Asked.Count(asked => asked == "b off a") > 1, TimeSpan.FromMinutes(2), "they try in turn");

        Assert.True(cluster.RunsOn("on-a") is null, why);
        Assert.False(LeaseOf(cluster, "a").ConfirmedDown);
        Assert.Contains(cluster["b"].Journal.Last(1000), item => item.Kind == "node.not-switched-off" && item.Message.Contains("confirm-down a", StringComparison.Ordinal));
        Assert.Contains("confirm-down a", cluster["b"].Agent!.Planner.Waiting[new("on-a")].Sentence, StringComparison.Ordinal);

        switches.Instead = _ => null;
        await simulation.Until(() => cluster.RunsOn("on-a") is not null, TimeSpan.FromMinutes(5), "another node runs it once the switch is mended");
    });

    [Fact]
    public void An_operators_word_counts_while_the_switch_is_dead() => Play(async (simulation, cluster, switches) =>
    {
        switches.Instead = _ => new(1, "no route to host");
        cluster["a"].PowerOff();
        await simulation.Until(() => LeaseOf(cluster, "a").PowerCut?.Trouble is not null, Soon, "an attempt failed");

        await cluster["c"].Agent!.Operations.ConfirmDownAsync(new("a"), CancellationToken.None);

        await simulation.Until(() => cluster.RunsOn("on-a") is not null, TimeSpan.FromSeconds(2), "another node runs it");
    });

    [Fact]
    public void A_dead_switch_is_noticed_before_it_is_needed() => Play(async (simulation, cluster, switches) =>
    {
        foreach (var node in cluster.Nodes.Values)
            _ = new PowerWatch(node.Name, node.Agent!.Keeper, node.Agent.Planner, node.Agent.Operations, switches.Of(node.Name.Value), simulation.Time, node.Journal).RunAsync(CancellationToken.None);
        await simulation.Delay(Soon);
        Assert.Equal(["a monitor c", "a status c", "b monitor a", "b status a", "c monitor b", "c status b"], switches.Asked.Order());

        switches.Instead = _ => new(1, "no route to host");
        await simulation.Delay(PowerWatch.Interval + Soon);
        Assert.Equal("does not respond (exit status 1): no route to host", cluster.View().Nodes[new("a")].Value.PowerTrouble);

        // Whoever sets it anew need not wait so long.
        await SetAsync("fence_dummy plug=2", action => new(action == "status" ? 2 : 0, ""));
        Assert.Contains("controls another machine", cluster.View().Nodes[new("a")].Value.PowerTrouble, StringComparison.Ordinal);
        await SetAsync("fence_dummy plug=3", _ => null);
        Assert.Null(cluster.View().Nodes[new("a")].Value.PowerTrouble);

        async Task SetAsync(string power, Func<string, FenceAnswer?> instead)
        {
            switches.Instead = instead;
            await cluster.WriteAsync(RegistryKeys.Node(new("a")), cluster.View().Nodes[new("a")].Value with { Settings = new NodeSettings { Power = power } }, RegistryJson.Default.NodeRecord);
            await simulation.Delay(Soon);
        }
    });

    [Fact]
    public void A_fabric_agent_never_reconnects_the_lost_owner() => Play(async (simulation, cluster, switches) =>
    {
        switches.IsFabric = true;

        cluster["a"].Store.Cut();
        await simulation.Until(() => cluster.RunsOn("on-a") is { } now && now != "a", Soon, "another node runs it");
        await simulation.Delay(Soon);

        Assert.Equal(["b status a", "b off a", "b status a"], switches.Asked);
        Assert.Contains(cluster["b"].Journal.Last(1000), item => item.Kind == "node.left-off");
    });

    private static LeaseRecord LeaseOf(SimulatedCluster cluster, string node) => cluster.View().Leases[new(node)].Value;

    private static bool SaysWhoActs(StoreTransaction transaction) => transaction.Writes.Any(write =>
        write.Key.StartsWith(RegistryKeys.Leases, StringComparison.Ordinal) && write.Value is { } value && RegistryJson.Decode(value, RegistryJson.Default.LeaseRecord).PowerCut is not null);

    private static void Play(Func<SimulationRun, SimulatedCluster, SimulatedSwitches, Task> scenario) => SimulationRun.Play(1, async simulation =>
    {
        var cluster = await SimulatedCluster.StartAsync(simulation, ["a", "b", "c"]);
        var switches = new SimulatedSwitches(simulation, cluster);
        foreach (var node in cluster.Nodes.Values)
        {
            var record = cluster.View().Nodes[node.Name].Value;
            await cluster.WriteAsync(RegistryKeys.Node(node.Name), record with { Settings = new NodeSettings { Power = "fence_dummy" } }, RegistryJson.Default.NodeRecord);
            await StartKeeperAsync(node, switches, simulation);
        }

        foreach (var owner in (string[])["a", "b"])
        {
            var role = SimulatedCluster.RoleOf($"on-{owner}") with { NeedsConfirmedEnd = true, FencedByPower = true, PreferredOwners = [new NodeName(owner)] };
            await cluster.DeclareAsync(role);
            await simulation.Until(() => cluster.IsServed(role.Name.Value) && cluster.RunsOn(role.Name.Value) == owner, TimeSpan.FromSeconds(2), $"{role.Name} runs on {owner}");
        }

        await scenario(simulation, cluster, switches);
    });

    // It ends with its agent, as everything of a process does.
    private static Task StartKeeperAsync(SimulatedNode node, SimulatedSwitches switches, SimulationRun simulation)
    {
        var agent = node.Agent!;
        return agent.Actor.AskAsync(() =>
        {
            _ = new PowerKeeper(node.Name, agent.Registry, agent.Feed, agent.Keeper, agent.Planner, switches.Of(node.Name.Value), simulation.Time, node.Journal).RunAsync(CancellationToken.None);
            return Task.FromResult(0);
        });
    }
}
