using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Planning;
using Holdfast.Cluster;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Store;

namespace Holdfast.Agent.Fencing;

/// <summary>Tries power switches now and then, and at once when they were set, so that a dead one is noticed before it is needed.</summary>
internal sealed class PowerWatch(NodeName self, LeaseKeeper keeper, PlannerLoop planner, ClusterOperations operations, IPowerSwitches switches, TimeProvider time, EventJournal journal)
{
    /// <summary>The pause between two trials of a switch.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(5);
    private readonly Dictionary<NodeName, (string Settings, long At)> _tried = [];

    /// <summary>Tries them until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            await time.PauseAsync(LookPause, cancellationToken);
            if (!keeper.Holds || planner.Situation() is not var (view, seen)) continue;
            foreach (var node in PowerFencing.TriedBy(view, seen, self))
            {
                var settings = $"{view.SettingsOf(node).Power} {view.SettingsOf(node).PowerPassword}";
                if (_tried.TryGetValue(node, out var last) && last.Settings == settings && time.GetElapsedTime(last.At) < Interval) continue;
                _tried[node] = (settings, time.GetTimestamp());
                try
                {
                    await TryAsync(view, node, Planner.IsUp(view, seen, node), cancellationToken);
                }
                catch (HoldfastException)
                {
                    _tried.Remove(node); // The store cannot be asked, or the node is gone: the next look tells.
                }
            }
        }
    }

    private async Task TryAsync(ClusterView view, NodeName node, bool isUp, CancellationToken cancellationToken)
    {
        var trouble = await PowerTrial.TryAsync(switches, node, isUp, cancellationToken);
        var known = view.Nodes[node].Value;
        if (trouble == known.PowerTrouble) return;
        await operations.UpdateNodeAsync(node, record => record.Settings?.Power == known.Settings?.Power ? record with { PowerTrouble = trouble } : record, cancellationToken);
        if (trouble is not null) journal.Add("power.dead", $"The fence device of node {node} {trouble}. If {node} fails, roles with 'fence: power' will wait for manual fencing confirmation.");
        else journal.Add("power.well", $"The fence device of node {node} responds again.");
    }
}
