using Holdfast.Agent.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;

namespace Holdfast.Agent.Tests.Fencing;

/// <summary>Power switches that act on simulated machines, and can be as bad as real ones.</summary>
internal sealed class SimulatedSwitches(SimulationRun simulation, SimulatedCluster cluster)
{
    /// <summary>Gets everything that was asked for: who, what, of whom.</summary>
    public List<string> Asked { get; } = [];

    /// <summary>Gets or sets what is answered instead of doing anything; null to do it.</summary>
    public Func<string, FenceAnswer?> Instead { get; set; } = _ => null;

    /// <summary>Gets or sets how long any answer takes.</summary>
    public TimeSpan Takes { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets or sets whether they say that they only disconnect a machine.</summary>
    public bool IsFabric { get; set; }

    /// <summary>What one node uses.</summary>
    public IPowerSwitches Of(string by) => new Hand(this, by);

    private async Task<FenceAnswer> AskAsync(string by, NodeName node, string action)
    {
        Asked.Add($"{by} {action} {node}");
        simulation.Note($"{by} asks the power switch of {node} for {action}");
        await simulation.Delay(Takes);
        if (Instead(action) is { } answer) return answer;
        var machine = cluster[node.Value];
        if (action == "off") machine.PowerOff();
        if (action == "on" && machine.Kernel.IsDead) await machine.BootAsync();
        return new(action == "status" && machine.Kernel.IsDead ? 2 : 0, "");
    }

    private sealed class Hand(SimulatedSwitches switches, string by) : IPowerSwitches
    {
        public Task<FenceAnswer> AskAsync(NodeName node, string action, CancellationToken cancellationToken) => switches.AskAsync(by, node, action);

        public Task<bool> CutsPowerAsync(NodeName node, CancellationToken cancellationToken) => Task.FromResult(!switches.IsFabric);
    }
}
