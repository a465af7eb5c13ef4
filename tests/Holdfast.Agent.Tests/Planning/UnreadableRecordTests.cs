using System.Text;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Planning;

/// <summary>What somebody writes into the store by hand ends no agent, stops no role and starts none twice; that none ever runs twice is checked after every effect.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class UnreadableRecordTests
{
    private static readonly TimeSpan Takeover = TimingProfile.Lan.LeaseDuration + TimingProfile.Lan.Margin + TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AWhile = TimeSpan.FromSeconds(5);

    public static TheoryData<string, string> Garbage => new()
    {
        { "placements/r1", "not json" },
        { "placements/r1", "{}" },
        { "placements/r1", """{"role":"r2","phase":"Released","epoch":"1.9"}""" },
        { "placements/r1", """{"role":"r1","phase":"Elsewhere","epoch":"1.9"}""" },
        { "placements/r1", """{"role":"r1","phase":"Released","epoch":"1.9","history":null}""" },
        { "placements/R 1!", """{"role":"r1"}""" },
        { "placements/", "" },
        { "roles/r1", "" },
        { "roles/r1", """{"name":"r1","resources":null}""" },
        { "roles/r1", """{"name":"r1","resources":[null]}""" },
        { "roles/r1", """{"name":"r1","weight":"heavy"}""" },
        { "roles/new", "{" },
        { "status/r1", "[]" },
        { "nodes/a", "1" },
        { "nodes/b", "1" },
        { "nodes/c", "1" },
        { "nodes/c/c", "{}" },
        { "health/a", "1" },
        { "builds/a", "{" },
        { "calendars/holidays", "{" },
        { "schedulers/a", "{" },
        { "settings/cluster", "{" },
        { "settings/cluster", """{"format":"new"}""" },
        { "settings/access", "{" },
        { "settings/authority", "{" },
        { "settings/planner", "{" },
        { "leases/a", "{" },
        { "leases/b", "{" },
        { "leases/c", """{"node":"c","state":"Ended"}""" },
        { "leases/nobody", "{" },
        { "leases/No Name", "{" },
        { "unheard/of", "{" },
    };

    [Theory]
    [MemberData(nameof(Garbage))]
    public void It_is_named_and_what_depends_on_it_left_as_it_is_and_everything_else_goes_on(string key, string value) => Play(async (simulation, cluster) =>
    {
        foreach (var role in (string[])["r1", "r2", "r3"]) await cluster.UntilServed(role, TimeSpan.FromSeconds(2));
        var (where, before) = (cluster.RunsOn("r1")!, cluster[cluster.RunsOn("r1")!].Leash.Running.Single(unit => unit.Warrant.Role == "r1").ProcessId);

        await cluster.Store.CommitAsync(new([], [new(key, Encoding.UTF8.GetBytes(value))]), CancellationToken.None);
        await simulation.Delay(AWhile);

        Assert.Equal(before, cluster[where].Leash.Running.Single(unit => unit.Warrant.Role == "r1").ProcessId);
        Assert.All(cluster.Nodes.Values, node => Assert.True(node.Agent!.Keeper.Holds, $"{node.Name}: {node.Agent.Keeper.Standing}"));
        var other = cluster.RunsOn("r2")!;
        cluster[other].PowerOff();
        await simulation.Until(() => cluster.RunsOn("r2") is not null, Takeover, "another node runs r2");
    }, "r1", "r2", "r3");

    [Theory]
    [InlineData("placements/r1")]
    [InlineData("roles/r1")]
    public void An_agent_that_starts_anew_leaves_the_role_running_and_goes_on_with_it_when_the_record_is_mended(string key) => Play(async (simulation, cluster) =>
    {
        await cluster.UntilServed("r1", TimeSpan.FromSeconds(2));
        var owner = cluster[cluster.RunsOn("r1")!];
        var process = owner.Leash.Running.Single().ProcessId;
        var good = (await cluster.Store.ReadAsync(key, CancellationToken.None)).Records[key].Value;

        await cluster.Store.CommitAsync(new([], [new(key, "{"u8.ToArray())]), CancellationToken.None);
        foreach (var node in cluster.Nodes.Values)
        {
            node.KillAgent();
            await node.StartAgentAsync();
        }

        await simulation.Delay(AWhile);
        Assert.Equal(process, owner.Leash.Running.Single().ProcessId);
        Assert.All(cluster.Nodes.Values, node => Assert.Contains(key, node.Agent!.Feed.Current!.View.Unreadable.Keys));

        await cluster.Store.CommitAsync(new([], [new(key, good)]), CancellationToken.None);
        await simulation.Delay(AWhile);
        Assert.Equal(process, owner.Leash.Running.Single().ProcessId);
        owner.PowerOff();
        await simulation.Until(() => cluster.RunsOn("r1") is not null, Takeover, "another node runs it");
    }, "r1");

    [Fact]
    public void A_placement_that_is_deleted_by_hand_is_put_back_and_its_role_is_not_started_twice() => Play(async (simulation, cluster) =>
    {
        await cluster.UntilServed("r1", TimeSpan.FromSeconds(2));
        var (where, before) = (cluster.RunsOn("r1")!, cluster.PlacementOf("r1"));

        await cluster.Store.CommitAsync(new([], [new(RegistryKeys.Placement(new("r1")), default(byte[]))]), CancellationToken.None);
        await simulation.Until(() => cluster.View().Placements.ContainsKey(new("r1")), TimeSpan.FromSeconds(1), "it is put back");
        await simulation.Delay(AWhile);

        Assert.Equal((where, before.Epoch, before.Owner), (cluster.RunsOn("r1"), cluster.PlacementOf("r1").Epoch, cluster.PlacementOf("r1").Owner));
        Assert.Empty(cluster.View().Unreadable);
    }, "r1");

    [Fact]
    public void A_placement_that_was_deleted_while_nobody_looked_starts_nothing_anew() => Play(async (simulation, cluster) =>
    {
        await cluster.UntilServed("r1", TimeSpan.FromSeconds(2));
        var owner = cluster[cluster.RunsOn("r1")!];
        var process = owner.Leash.Running.Single().ProcessId;
        foreach (var node in cluster.Nodes.Values) node.KillAgent();
        await cluster.Store.CommitAsync(new([], [new(RegistryKeys.Placement(new("r1")), default(byte[]))]), CancellationToken.None);

        foreach (var node in cluster.Nodes.Values) await node.StartAgentAsync();
        await simulation.Delay(AWhile);

        Assert.Equal(process, owner.Leash.Running.Single().ProcessId);
        Assert.Single(cluster.Nodes.Values.SelectMany(node => node.Leash.Running));
    }, "r1");

    private static void Play(Func<SimulationRun, SimulatedCluster, Task> scenario, params string[] roles) =>
        SimulationRun.Play(1, async simulation => await scenario(simulation, await SimulatedCluster.StartAsync(simulation, ["a", "b", "c"], roles)));
}
