using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>
/// Carries out the steps of <see cref="VoterPlanner"/>. Each commit compares and advances the planner's key, as joins
/// and evictions do, so that two nodes cannot each begin a change (leases rule 13).
/// </summary>
internal sealed class VoterChanges(
    NodeName self,
    ClusterFeed feed,
    IClusterStore store,
    IEtcdMembers members,
    EventJournal journal
)
{
    /// <summary>Equal for views in which the same nodes vote or are about to, and the same are up.</summary>
    public static string VotesOf(ClusterView view) =>
        string.Join(
            ' ',
            from node in new VoterRoster(view).Nodes
            where node.Voter || node.VoteOffer is not null
            select $"{node.Name}:{view.Nodes[node.Name].Revision}:{view.IsThere(node.Name)}"
        );

    /// <summary>The present view, with etcd's report unless none was given or the voters changed meanwhile.</summary>
    /// <exception cref="StoreUnavailableException">The store cannot be read.</exception>
    public async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        var before = feed.Current?.View;
        var observed = await members.AskAsync(cancellationToken);
        await feed.CatchUpAsync(cancellationToken); // After the members: a node has its record before its member.
        var view = feed.Current!.View;
        return before is not null && VotesOf(before) == VotesOf(view) ? view with { ObservedVoters = observed } : view;
    }

    /// <summary>Carries out a step that was judged on this view.</summary>
    /// <returns>False if the cluster has changed since, or the outcome is unknown. Observe again in any case.</returns>
    public async Task<bool> TryAsync(ClusterView view, VoterStep step, CancellationToken cancellationToken)
    {
        if (step is VoterStep.Remove remove)
        {
            await members.RemoveAsync(view, remove.Member, cancellationToken);
            journal.Add("voter.removed", $"The etcd member of node {remove.Member.Node} was removed.");
            return true;
        }

        List<StoreCondition> conditions =
        [
            new(RegistryKeys.Planner, view.PlannerRevision),
            new(RegistryKeys.Settings, view.SettingsRevision),
        ];
        List<StoreWrite> writes = [PlannerMark.Write(self)];
        foreach (var node in step.Records(view))
        {
            conditions.Add(new(RegistryKeys.Node(node.Name), view.Nodes[node.Name].Revision));
            writes.Add(new(RegistryKeys.Node(node.Name), RegistryJson.Encode(node, RegistryJson.Default.NodeRecord)));
        }

        if (step is VoterStep.Adopt adopt)
        {
            var settings = view.Settings! with { Voters = adopt.Policy };
            writes.Add(new(RegistryKeys.Settings, RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings)));
        }

        var outcome = await store.CommitAsync(new([.. conditions], [.. writes]), cancellationToken);
        if (outcome is not CommitOutcome.Committed)
            return false;
        Report(step);
        await feed.SeeAsync(outcome, judged: null, cancellationToken);
        return true;
    }

    /// <summary>Takes the leadership from a leftover. A new learner would refuse a revoked leader.</summary>
    public Task DeposeLeftoverAsync(ClusterView view, CancellationToken cancellationToken) =>
        new VoterRoster(view).Leftovers.FirstOrDefault(member => member.IsLeader) is { } leader
            ? members.MoveLeaderAsync(view, leader, cancellationToken)
            : Task.CompletedTask;

    private void Report(VoterStep step)
    {
        switch (step)
        {
            case VoterStep.Offer { Replaces: var replaced } offer:
                var instead = replaced is null ? "" : $" in place of {replaced}";
                journal.Add("voter.chosen", $"Node {offer.Node} was chosen as a voter{instead}.");
                break;
            case VoterStep.Confirm confirm:
                journal.Add("voter.added", $"Node {confirm.Node} has caught up and is now a voter.");
                break;
            case VoterStep.Finish { Released: { } released } finish:
                journal.Add("voter.released", $"The vote of node {released} has passed to {finish.Node}.");
                break;
            case VoterStep.Release release:
                journal.Add("voter.released", $"Node {release.Node} no longer votes: {release.Reason}.");
                break;
        }
    }
}
