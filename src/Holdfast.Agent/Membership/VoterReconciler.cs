using Holdfast.Agent.Events;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>Brings the voters in line with <see cref="VoterPlanner"/>, while this node is the coordinator.</summary>
internal sealed class VoterReconciler(
    NodeName self,
    ClusterFeed feed,
    VoterChanges changes,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan Changing = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Degraded = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(30);

    // Lets the clients of a released member turn to the other voters.
    private static readonly TimeSpan ReleasedGrace = TimeSpan.FromSeconds(1);

    // The eviction removes the member itself. Of two requests for the same removal, etcd may never answer one.
    private static readonly TimeSpan EvictedGrace = TimeSpan.FromSeconds(5);

    // Counted on this node's clock from its first sighting, so that a restart or a wrong clock only delays a change.
    private Dictionary<(NodeName Node, bool IsVoter), long> _failingSince = [];
    private (ulong Member, long Since) _leftover;
    private string? _reported;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (judged, judgedAt, pause) = ("", 0L, TimeSpan.Zero);
        while (true)
        {
            var state = feed.Current;
            var rest = Degraded;
            if (state is not null && feed.Trouble is null)
            {
                var inputs = InputsOf(state.View);
                if (inputs != judged || time.GetElapsedTime(judgedAt) >= pause)
                    (judged, pause, judgedAt) = (
                        inputs,
                        await StepAsync(state.View, cancellationToken),
                        time.GetTimestamp()
                    );
                rest = pause - time.GetElapsedTime(judgedAt);
            }

            await feed.WaitForNewsAsync(state, rest > Changing ? rest : Changing, cancellationToken);
        }
    }

    private static string InputsOf(ClusterView view) =>
        string.Join(
            ' ',
            new VoterRoster(view)
                .Nodes.Select(node => view.IsThere(node.Name) ? view.Nodes[node.Name].Revision : 0)
                .Append(view.SettingsRevision)
        );

    /// <returns>When to look again, if nothing changes.</returns>
    private async Task<TimeSpan> StepAsync(ClusterView known, CancellationToken cancellationToken)
    {
        if (new VoterRoster(known).Coordinator != self)
        {
            Track(known);
            return Idle;
        }

        try
        {
            var view = await changes.ObserveAsync(cancellationToken);
            if (view.ObservedVoters is null)
                return Changing;
            var failing = Track(view);
            var step = VoterPlanner.Next(view, failing, time.GetUtcNow());
            if (step is not VoterStep.Remove)
                await changes.DeposeLeftoverAsync(view, cancellationToken);
            if (step is null)
            {
                var roster = new VoterRoster(view);
                return roster.Offered is { } offered && failing.GetValueOrDefault(offered.Name) < Idle ? Changing
                    : failing.Count > 0 || roster.Leftovers.Any() ? Degraded
                    : Idle;
            }

            if (step is not VoterStep.Remove remove || HasWaited(view, remove.Member))
                await changes.TryAsync(view, step, cancellationToken);
            _reported = null;
            return Changing;
        }
        catch (HoldfastException error)
        {
            if (error is not StoreUnavailableException && _reported != error.Message)
                journal.Add("voter.change-failed", $"The voters could not be changed: {error.Message} Retrying.");
            _reported = error.Message;
            return Degraded;
        }
    }

    private Dictionary<NodeName, TimeSpan> Track(ClusterView view)
    {
        var now = time.GetTimestamp();
        _failingSince = new VoterRoster(view)
            .Failing(time.GetUtcNow())
            .Select(node => (node.Name, node.Voter))
            .ToDictionary(key => key, key => _failingSince.GetValueOrDefault(key, now));
        return _failingSince.ToDictionary(one => one.Key.Node, one => time.GetElapsedTime(one.Value, now));
    }

    private bool HasWaited(ClusterView view, ObservedMember member)
    {
        if (_leftover.Member != member.Id)
            _leftover = (member.Id, time.GetTimestamp());
        var isEvicted = view.Nodes[member.Node!.Value].Value.Intent == NodeIntent.Evicted;
        return time.GetElapsedTime(_leftover.Since) >= (isEvicted ? EvictedGrace : ReleasedGrace);
    }
}
