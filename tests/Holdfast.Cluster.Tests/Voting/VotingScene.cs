using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Voting;

namespace Holdfast.Cluster.Tests.Voting;

/// <summary>A cluster whose nodes have one-letter names, with an etcd that does what the records say.</summary>
internal sealed class VotingScene
{
    private readonly Dictionary<NodeName, bool> _isLearner = [];
    private readonly HashSet<NodeName> _broken = [];
    private ClusterView _view;

    public VotingScene(string voters, string others = "")
    {
        _view = Scene.Of([.. (voters + others).Select(name => $"{name}")]).View;
        Set(settings => settings with { Format = VoterPolicy.SinceFormat, Voters = VoterPolicy.Default });
        Change(others, node => node with { Voter = false });
        foreach (var name in Names(voters))
            _isLearner[name] = false;
    }

    public ClusterView View =>
        _view with
        {
            ObservedVoters = new(
                _isLearner.Count(member => !member.Value),
                _broken.ToImmutableSortedDictionary(node => node, _ => new VoterProblem("is broken", IsVoter: true)),
                null
            )
            {
                Members =
                [
                    .. _isLearner.Select(one => new ObservedMember(one.Key.Value[0], one.Key, one.Value, false)),
                ],
            },
        };

    public string Voters => string.Concat(new VoterRoster(_view).Voters.Select(node => node.Name));

    public string Warnings => string.Join('\n', VoterAdvice.Warnings(View, Scene.Noon));

    public VotingScene Set(Func<ClusterSettings, ClusterSettings> change)
    {
        _view = _view with { Settings = change(_view.Settings!) };
        return this;
    }

    public VotingScene Change(string nodes, Func<NodeRecord, NodeRecord> change)
    {
        foreach (var name in Names(nodes))
            _view = _view with { Nodes = _view.Nodes.SetItem(name, new(change(_view.Nodes[name].Value), 1)) };
        return this;
    }

    public VotingScene Exclude(string nodes) =>
        Change(nodes, node => node with { Settings = new() { Vote = "never" } });

    public VotingScene Evict(string nodes) =>
        Change(nodes, node => node with { Intent = NodeIntent.Evicted, Voter = false });

    public VotingScene Down(string nodes)
    {
        foreach (var name in Names(nodes))
        {
            var ended = _view.Leases[name].Value with { State = LeaseState.Ended };
            _view = _view with { Leases = _view.Leases.SetItem(name, new(ended, 1)) };
        }

        return this;
    }

    /// <summary>Their etcd members fail, while they keep their leases.</summary>
    public VotingScene Broken(string nodes)
    {
        _broken.UnionWith(Names(nodes));
        return this;
    }

    public VotingScene WithMember(string node, bool isLearner)
    {
        _isLearner[new(node)] = isLearner;
        return this;
    }

    /// <param name="minutes">For how long everything that fails has done so.</param>
    public VoterStep? Next(int minutes = 0, string? leaving = null) =>
        VoterPlanner.Next(
            View,
            new VoterRoster(View)
                .Failing(Scene.Noon)
                .ToDictionary(node => node.Name, _ => TimeSpan.FromMinutes(minutes)),
            Scene.Noon,
            leaving is null ? null : new(leaving)
        );

    /// <summary>Carries out every step, and requires a quorum after each.</summary>
    public VotingScene Settle(int minutes = 0, string? leaving = null)
    {
        for (var count = 0; Next(minutes, leaving) is { } step; count++)
        {
            Assert.True(count < 50, "The voters do not settle.");
            foreach (var record in step.Records(_view))
                Change(record.Name.Value, _ => record);
            if (step is VoterStep.Adopt adopt)
                Set(settings => settings with { Voters = adopt.Policy });
            if (step is VoterStep.Remove remove)
                _isLearner.Remove(remove.Member.Node!.Value);
            if (step is VoterStep.Offer offer)
            {
                _isLearner[offer.Node] = false;
                _broken.Remove(offer.Node);
            }

            var running = _isLearner.Keys.Count(node => _view.IsThere(node) && !_broken.Contains(node));
            Assert.True(running > _isLearner.Count / 2, $"{step} costs the quorum.");
        }

        return this;
    }

    private static IEnumerable<NodeName> Names(string nodes) => nodes.Select(name => new NodeName($"{name}"));
}
