using Holdfast.Agent.Operations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>What else an eviction compares and writes, for the node's record as it is.</summary>
internal delegate Task<(StoreCondition[] Unchanged, StoreWrite[] Writes)> Revocation(
    NodeRecord node,
    CancellationToken cancellationToken
);

/// <summary>Evicts a node from a cluster on etcd without costing the quorum.</summary>
internal sealed class NodeRemoval(NodeName self, ClusterOperations operations, VoterChanges changes, TimeProvider time)
{
    // Less than a client waits for an answer.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly Dictionary<NodeName, TimeSpan> NoTimers = [];

    /// <summary>Passes the node's vote to a spare if there is one, condemns it, and removes its etcd member.</summary>
    /// <param name="isUrgent">Condemns it first, unless it is the only voter.</param>
    /// <returns>Whether its member is removed. Otherwise the coordinator removes it as soon as that is safe.</returns>
    /// <exception cref="HoldfastException">The quorum needs the node, or its vote has not passed on.</exception>
    public async Task<bool> RemoveAsync(
        NodeName node,
        Revocation revoke,
        bool isUrgent,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        var hadMember = operations.FindNode(node).Value is { Voter: true } or { VoteOffer: not null };
        while (!await TryCondemnAsync(node, revoke, isUrgent, cancellationToken))
        {
            if (time.GetElapsedTime(started) >= Limit)
                throw TimedOut(node);
            await Task.Delay(Pause, time, cancellationToken);
        }

        while (hadMember)
        {
            if (await TryRemoveMemberAsync(node, cancellationToken) is { } isRemoved)
                return isRemoved;
            if (time.GetElapsedTime(started) >= Limit)
                return false;
            await Task.Delay(Pause, time, cancellationToken);
        }

        return true;
    }

    private async Task<bool> TryCondemnAsync(
        NodeName node,
        Revocation revoke,
        bool isUrgent,
        CancellationToken cancellationToken
    )
    {
        var view = operations.Situation().View;
        if (NeedsCheck(view, node, isUrgent))
        {
            view = await changes.ObserveAsync(cancellationToken);
            if (view.ObservedVoters is null || await PassVoteAsync(view, node, cancellationToken))
                return false;
            VoterAdvice.RequireRemovable(view, node, time.GetUtcNow());
        }

        try
        {
            await operations.CondemnAsync(node, RevokeAsync, cancellationToken);
            return true;
        }
        catch (VotersChangedException)
        {
            return false;
        }

        // Of two evictions that are each safe alone, the second is judged again.
        async Task<(StoreCondition[], StoreWrite[])> RevokeAsync(NodeRecord record, CancellationToken stop)
        {
            var (unchanged, writes) = await revoke(record, stop);
            var now = operations.Situation().View;
            if (NeedsCheck(now, node, isUrgent) && VoterChanges.VotesOf(now) != VoterChanges.VotesOf(view))
                throw new VotersChangedException();
            return record is { Voter: false, VoteOffer: null }
                ? (unchanged, writes)
                : (
                    [.. unchanged, new(RegistryKeys.Planner, now.PlannerRevision)],
                    [.. writes, PlannerMark.Write(self)]
                );
        }
    }

    private static bool NeedsCheck(ClusterView view, NodeName node, bool isUrgent) =>
        view.Nodes[node].Value is { Voter: true } or { VoteOffer: not null }
        && !(isUrgent && new VoterRoster(view).Voters.Any(voter => voter.Name != node));

    /// <returns>Whether a change of voters is under way that the eviction must wait for.</returns>
    private async Task<bool> PassVoteAsync(ClusterView view, NodeName node, CancellationToken cancellationToken)
    {
        var (roster, record) = (new VoterRoster(view), operations.FindNode(node).Value);
        if (!record.Voter || !roster.Works(record))
            return false; // It has no vote to lose. The coordinator fills its place afterwards.
        var step = VoterPlanner.Next(view, NoTimers, time.GetUtcNow(), leaving: node);
        if (step is VoterStep.Offer)
            await changes.TryAsync(view, step, cancellationToken);
        return roster.Offered is not null || step is not (null or VoterStep.Release);
    }

    /// <returns>Null if it is worth another try.</returns>
    private async Task<bool?> TryRemoveMemberAsync(NodeName node, CancellationToken cancellationToken)
    {
        try
        {
            var view = await changes.ObserveAsync(cancellationToken);
            if (view.ObservedVoters is null)
                return null;
            var roster = new VoterRoster(view);
            if (roster.Leftovers.All(member => member.Node != node))
                return true;
            if (VoterPlanner.Next(view, NoTimers, time.GetUtcNow()) is not VoterStep.Remove remove)
                return roster.Spares(time.GetUtcNow()).Count > 0 || roster.Offered is not null ? null : false;
            await changes.TryAsync(view, remove, cancellationToken);
            return remove.Member.Node == node ? true : null;
        }
        catch (StoreUnavailableException)
        {
            return null;
        }
    }

    private HoldfastException TimedOut(NodeName node) =>
        new VoterRoster(operations.Situation().View).Offered is { } spare
            ? new HoldfastException(
                ErrorKind.Conflict,
                "node.vote-not-passed",
                $"Node {node} was not evicted, because node {spare.Name} has not become a voter yet.",
                "Try again when it votes. If it does not, read log/etcd.log there and check TCP port 2380, or exclude "
                    + $"it: holdfast node set {spare.Name} vote=never"
            )
            : new StoreUnavailableException($"Node {node} was not evicted, because etcd did not confirm who votes.");

    private sealed class VotersChangedException : Exception;
}
