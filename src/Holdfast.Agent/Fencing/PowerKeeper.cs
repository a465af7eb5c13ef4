using System.Collections.Concurrent;
using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Planning;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Fencing;

/// <summary>
/// Switches lost nodes off when it is this node's turn (<see cref="PowerFencing"/>), and records of their incarnation that they are off. An attempt is written into the lease of the
/// lost node first: who cannot commit that does nothing, be it that another was faster, that the node is back, or that this one is cut off itself.
/// </summary>
internal sealed class PowerKeeper(
    NodeName self, ClusterRegistry registry, ClusterFeed feed, LeaseKeeper keeper, PlannerLoop planner, IPowerSwitches switches, TimeProvider time, EventJournal journal)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);
    private readonly ConcurrentDictionary<NodeName, bool> _atWork = new();

    /// <summary>Looks after lost nodes until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var state = feed.Current;
            var pause = LongestPause;
            if (keeper.Holds && planner.Situation() is var (view, seen))
            {
                var plan = PowerFencing.Plan(view, seen, self);
                foreach (var turn in plan.Turns)
                {
                    if (_atWork.TryAdd(turn.Node, true)) _ = TakeTurnAsync(turn, cancellationToken);
                }

                if (plan.LookAgainIn < pause) pause = plan.LookAgainIn.Value;
            }

            // Renewals decide whose turn it is, which matters only once a lease has ended. That is news.
            var areAllLive = state?.View.Leases.Values.All(lease => lease.Value.State == LeaseState.Live) == true;
            await (areAllLive ? feed.WaitForNewsAsync(state, pause, cancellationToken) : feed.WaitForChangeAsync(state, pause, cancellationToken));
        }
    }

    private async Task TakeTurnAsync(PowerTurn turn, CancellationToken cancellationToken)
    {
        try
        {
            // Only an acknowledged commit gives the right to act: one whose outcome is unknown may have been lost, or have come from the side that is cut off.
            if (await registry.RenewLeaseAsync(turn.Next, turn.JudgedRevision, cancellationToken) is CommitOutcome.Committed begun) await AttemptAsync(turn.Next, begun.Revision, cancellationToken);
        }
        catch (Exception exception) when (exception is StoreUnavailableException or OperationCanceledException)
        {
            // The attempt stays on record; whoever sees that nothing comes of it makes the next one.
        }
        finally
        {
            _atWork.TryRemove(turn.Node, out _);
        }
    }

    private async Task AttemptAsync(LeaseRecord begun, long revision, CancellationToken cancellationToken)
    {
        var node = begun.Node;
        journal.Add("node.switching-off", $"Node {node} was lost without a clean stop; {self} is fencing it (attempt {begun.PowerCut!.Attempt}).", because: PowerFencing.Rule);
        var before = await switches.AskAsync(node, "status", cancellationToken);
        // A switch may take its time; the machine may have come back meanwhile, and its new incarnation is not what is to be ended.
        if (!keeper.Holds || (await registry.FindAsync(RegistryKeys.Lease(node), RegistryJson.Default.LeaseRecord, cancellationToken))?.Revision != revision) return;

        var trouble = await SwitchOffAsync(node, cancellationToken);
        if (!await RecordAsync(PowerFencing.After(begun, trouble), revision, cancellationToken)) return;
        if (trouble is not null)
        {
            journal.Add("node.not-switched-off", $"Fencing of node {node} failed and will be retried: {trouble} If you have verified that it is off, run: holdfast node confirm-down {node}", because: PowerFencing.Rule);
            return;
        }

        journal.Add("node.switched-off", $"Node {node} is fenced, as confirmed by its fence device. Its roles can fail over.", because: PowerFencing.Rule);
        if (before.IsDone) await SwitchOnAsync(node, cancellationToken);
        else if (begun.PowerCut.Attempt > 1)
            journal.Add("node.left-off", $"Node {node} may have been powered off by an earlier fencing attempt, "
                + "and stays off. Power it on manually.");
    }

    /// <summary>Returns why it is not known that the machine is off, one sentence; null when it is.</summary>
    private async Task<string?> SwitchOffAsync(NodeName node, CancellationToken cancellationToken)
    {
        // Not by its status alone: 2 is also what an interpreter says that cannot find the agent's script.
        if (await switches.AskAsync(node, "off", cancellationToken) is { IsDone: false } failed) return $"{PowerTrial.Told("The fence agent's 'off' action failed", failed)}.";
        return await switches.AskAsync(node, "status", cancellationToken) switch
        {
            { IsOff: true } => null,
            { IsDone: true } => "The fence device reports that the node is still on.",
            var unclear => $"{PowerTrial.Told("The fence agent's 'status' action failed", unclear)}.",
        };
    }

    /// <summary>Leaves a machine as it was found: one that hung or was cut off boots, and one that had no power stays without.</summary>
    private async Task SwitchOnAsync(NodeName node, CancellationToken cancellationToken)
    {
        if (feed.Current?.View.Nodes.GetValueOrDefault(node).Value is not { Intent: not NodeIntent.Evicted }) return;
        if (!await switches.CutsPowerAsync(node, cancellationToken))
        {
            journal.Add("node.left-off", $"Node {node} stays fenced: its fence agent may only have disconnected it, so it could still write. Reboot {node}, then run the agent's 'on' action.");
            return;
        }

        var on = await switches.AskAsync(node, "on", cancellationToken);
        if (on.IsDone) journal.Add("node.switched-on", $"Node {node} was running before it was fenced and has been powered on again.");
        else journal.Add("node.left-off", $"{PowerTrial.Told($"Node {node} could not be powered on after fencing", on)}. Power it on manually.");
    }

    /// <summary>Writes what came of an attempt, however long the store takes. False when it is about nothing any more: the node is back, or somebody confirmed that it is off.</summary>
    private async Task<bool> RecordAsync(LeaseRecord next, long revision, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                switch (await registry.RenewLeaseAsync(next, revision, cancellationToken))
                {
                    case CommitOutcome.Committed:
                        return true;
                    case CommitOutcome.Conflict: // It may have got through when the outcome was unknown.
                        return (await registry.FindAsync(RegistryKeys.Lease(next.Node), RegistryJson.Default.LeaseRecord, cancellationToken))?.Value == next;
                }
            }
            catch (StoreUnavailableException)
            {
            }

            await Task.Delay(RetryPause, time, cancellationToken);
        }
    }
}
