using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Voting;

/// <summary>Chooses the voters, one step at a time. Any node can resume from any state (ADR 176).</summary>
public static class VoterPlanner
{
    /// <summary>How long a learner may take to catch up. etcd allows only one, so it blocks other changes.</summary>
    public static readonly TimeSpan LearnerLimit = TimeSpan.FromMinutes(5);

    /// <summary>The next step; null when there is nothing to do now.</summary>
    /// <param name="view">The cluster, with what etcd reported while the node records were the same.</param>
    /// <param name="failingFor">For how long each of <see cref="VoterRoster.Failing"/> has been so.</param>
    /// <param name="leaving">A node that is about to be evicted.</param>
    public static VoterStep? Next(
        ClusterView view,
        IReadOnlyDictionary<NodeName, TimeSpan> failingFor,
        DateTimeOffset wall,
        NodeName? leaving = null
    )
    {
        if (view is not { ObservedVoters: { } observed, Settings: { } settings })
            return null;
        if (view.Unreadable.Values.Any(record => record.Node is not null || record.IsSettings))
            return null;

        var roster = new VoterRoster(view);
        var canRemove = StoreQuorum.Of(view).SurvivesRemoval;
        if (roster.Leftovers.FirstOrDefault(member => member.IsLearner || canRemove) is { } leftover)
            return new VoterStep.Remove(leftover);
        if (!roster.IsManaged)
            return null;
        if (settings.Voters is null)
            return new VoterStep.Adopt(roster.Policy);
        if (roster.Offered is { } offered)
            return Continue(view, roster, offered, FailingFor(offered));

        // It is joining, or replacing a stale copy.
        if (roster.Voters.FirstOrDefault(roster.IsUnpromoted) is { } learner)
            return FailingFor(learner) >= LearnerLimit ? GiveUp(learner) : null;

        var outgoing = roster
            .Voters.Where(IsOutgoing)
            .OrderBy(roster.Works)
            .ThenBy(node => node.Name != leaving)
            .ToList();
        var target = roster.Target(leaving);
        var spares = roster.Spares(wall).Where(node => node.Name != leaving).ToList();
        if (spares is [var spare, ..] && (NeedsAnother() || spare.Kind == NodeKind.Witness || roster.Leftovers.Any()))
            return new VoterStep.Offer(spare.Name, outgoing.FirstOrDefault()?.Name);
        if (roster.Voters.Count <= target || roster.Leftovers.Any())
            return null;

        var surplus = roster
            .Voters.Where(node => !roster.Works(node) || outgoing.Contains(node) || !IsIndispensable(roster, node))
            .OrderBy(roster.Works)
            .ThenByDescending(outgoing.Contains)
            .ThenByDescending(VoterRoster.IsDrained)
            .ThenBy(node => observed.MemberOf(node.Name)!.IsLeader)
            .ThenByDescending(node => node.Name)
            .FirstOrDefault();
        return surplus is not null && StoreQuorum.Of(view, surplus.Name).SurvivesRemoval
            ? new VoterStep.Release(surplus.Name, $"the cluster needs only {target} voters")
            : null;

        TimeSpan FailingFor(NodeRecord node) => failingFor.GetValueOrDefault(node.Name);

        bool IsOutgoing(NodeRecord node) =>
            node.Name == leaving
            || VoterRoster.IsExcluded(node)
            || (!roster.Works(node) && FailingFor(node) >= roster.Policy.ReplaceAfter);

        // Four voters survive no more than three, so an odd number grows only if it can reach the next one.
        bool NeedsAnother() =>
            roster.Voters.Count - outgoing.Count < target
            && (outgoing.Count > 0 || roster.Voters.Count is < VoterRoster.Minimum or 4 or 6 || spares.Count > 1);
    }

    private static VoterStep? Continue(ClusterView view, VoterRoster roster, NodeRecord offered, TimeSpan waited)
    {
        if (offered.Voter)
        {
            var replaced = roster.Voters.FirstOrDefault(node => node.Name == offered.VoteOffer!.Replaces);
            var isSafe =
                replaced is not null
                && (roster.Works(offered) || !roster.Works(replaced))
                && StoreQuorum.Of(view, replaced.Name).SurvivesRemoval;
            return new VoterStep.Finish(offered.Name, isSafe ? replaced!.Name : null);
        }

        return !roster.IsUnpromoted(offered) ? new VoterStep.Confirm(offered.Name)
            : !view.IsThere(offered.Name) ? new VoterStep.Release(offered.Name, "it is down")
            : VoterRoster.IsExcluded(offered) ? new VoterStep.Release(offered.Name, "it is set to vote=never")
            : waited >= LearnerLimit ? GiveUp(offered)
            : null;
    }

    private static VoterStep.Release GiveUp(NodeRecord node)
    {
        var problem = $"its etcd member did not catch up within {LearnerLimit.Spoken()}; check TCP port 2380";
        return new(node.Name, problem, problem);
    }

    // A witness exists to vote, and one member must keep a copy of the store.
    private static bool IsIndispensable(VoterRoster roster, NodeRecord node) =>
        node.Kind == NodeKind.Witness || roster.Voters.Count(voter => voter.Kind == NodeKind.Member) == 1;
}
