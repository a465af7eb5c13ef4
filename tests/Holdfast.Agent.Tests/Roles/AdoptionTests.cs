using Holdfast.Cluster.Roles;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;

namespace Holdfast.Agent.Tests.Roles;

/// <summary>An agent goes on with what the one before it left running, when the two know different things of it.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class AdoptionTests
{
    private static readonly TimeSpan AWhile = TimeSpan.FromSeconds(1);
    private static readonly RoleSpec Alone = SimulatedCluster.RoleOf("r1");
    private static readonly ResourceSpec Main = Alone.Resources[0], Side = Main with { Name = new("side"), DependsOn = [Main.Name] };
    private static readonly ResourceSpec Newer = Main with { Properties = Main.Properties.SetItem("command", PropertyValue.Of(["/usr/bin/newer"])) };
    private static readonly RoleSpec Both = Alone with { Resources = [Main, Side] };

    [Fact]
    public void A_standby_that_has_not_heard_of_a_role_yet_does_not_end_it() => PromoteBehind(known: null, missed: Alone);

    [Fact]
    public void A_standby_that_has_not_heard_of_a_change_yet_does_not_undo_it() =>
        PromoteBehind(known: Alone, missed: Alone with { Resources = [Newer] });

    [Fact]
    public void A_resource_that_was_stopped_between_two_agents_is_ended_and_can_be_started_again() => Play(Both, async (simulation, cluster, node) =>
    {
        var main = Processes(node)[0];

        await DeclareBetweenAgentsAsync(simulation, cluster, node, Both with { Resources = [Main, Side with { Desired = DesiredState.Offline }] });

        Assert.Equal([main], Processes(node));
        await cluster.DeclareAsync(Both);
        await simulation.Until(() => Processes(node).Length == 2, AWhile, "it runs again");
    });

    [Fact]
    public void A_resource_that_was_removed_between_two_agents_is_ended() => Play(Both, async (simulation, cluster, node) =>
    {
        var main = Processes(node)[0];

        await DeclareBetweenAgentsAsync(simulation, cluster, node, Alone);

        Assert.Equal([main], Processes(node));
    });

    [Fact]
    public void In_maintenance_a_resource_that_was_removed_between_two_agents_runs_until_that_is_over() => Play(Both, async (simulation, cluster, node) =>
    {
        var before = Processes(node);
        await node.Agent!.Operations.MaintainAsync(null, TimeSpan.FromMinutes(5), null, CancellationToken.None);

        await DeclareBetweenAgentsAsync(simulation, cluster, node, Alone);

        Assert.Equal(before, Processes(node));
        await node.Agent.Operations.EndMaintenanceAsync(null, CancellationToken.None);
        await simulation.Until(() => Processes(node) is [var only] && only == before[0], AWhile, "it is ended");
    });

    [Fact]
    public void A_resource_that_was_changed_between_two_agents_restarts_with_what_depends_on_it() => Play(Both, async (simulation, cluster, node) =>
    {
        var before = Processes(node);

        await DeclareBetweenAgentsAsync(simulation, cluster, node, Both with { Resources = [Newer, Side] });

        Assert.Equal(2, Processes(node).Except(before).Count());
    });

    [Fact]
    public void In_maintenance_a_new_agent_does_not_restart_what_was_changed() => Play(Both, async (simulation, cluster, node) =>
    {
        var before = Processes(node);
        await node.Agent!.Operations.MaintainAsync(null, TimeSpan.FromMinutes(5), null, CancellationToken.None);

        await DeclareBetweenAgentsAsync(simulation, cluster, node, Both with { Resources = [Newer, Side] });

        Assert.Equal(before, Processes(node));
        await node.Agent.Operations.EndMaintenanceAsync(null, CancellationToken.None);
        await simulation.Until(() => Processes(node).Except(before).Count() == 2, AWhile, "both have restarted");
    });

    private static void PromoteBehind(RoleSpec? known, RoleSpec missed) => Play(known, async (simulation, cluster, node) =>
    {
        var standby = await node.StartStandbyAsync();
        await simulation.Until(() => standby.Feed.Current is not null, AWhile, "the standby has read the store");
        standby.Connection.StallWatches();
        await cluster.DeclareAsync(missed);
        await simulation.Delay(AWhile);
        var process = Assert.Single(Processes(node));

        node.KillAgent();
        await node.StartAgentAsync();
        await simulation.Delay(AWhile);
        standby.Connection.ResumeWatches();
        await simulation.Delay(AWhile);

        Assert.Equal([process], Processes(node));
        node.Leash.Crash("r1/main", 1);
        await simulation.Until(() => Processes(node).Length == 1, AWhile, "it is looked after again");
    });

    private static async Task DeclareBetweenAgentsAsync(SimulationRun simulation, SimulatedCluster cluster, SimulatedNode node, RoleSpec role)
    {
        node.KillAgent();
        await cluster.DeclareAsync(role);
        await node.StartAgentAsync();
        await simulation.Delay(AWhile);
    }

    /// <summary>In the order in which they were started.</summary>
    private static int[] Processes(SimulatedNode node) => [.. node.Leash.Running.Select(unit => unit.ProcessId)];

    private static void Play(RoleSpec? running, Func<SimulationRun, SimulatedCluster, SimulatedNode, Task> scenario) => SimulationRun.Play(1, async simulation =>
    {
        var cluster = await new SimulatedCluster(simulation, "a").StartAsync(running is null ? [] : [running]);
        if (running is not null) await cluster.UntilServed("r1", AWhile);
        await scenario(simulation, cluster, cluster["a"]);
    });
}
