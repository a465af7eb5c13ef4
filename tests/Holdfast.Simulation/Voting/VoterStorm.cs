using Holdfast.Agent.Membership;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Voting;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Simulation.Mistakes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Simulation.Voting;

/// <summary>
/// Up to seven nodes join, fail, are cut off and are evicted while the voters change (ADR 176). The agents, the
/// reconciler and the eviction are real. etcd, and a node's start and stop of its member, are models.
/// </summary>
internal sealed class VoterStorm
{
    private const string Role = "app";
    private const int Faults = 24;

    private static readonly TimeSpan LongEnough = TimeSpan.FromMinutes(8);
    private static readonly VoterPolicy Policy = new() { ReplaceAfter = VoterPolicy.ShortestReplaceAfter };

    private readonly SimulationRun _simulation;
    private readonly SimulatedCluster _cluster;
    private readonly EtcdModel _etcd;
    private readonly List<Task> _running = [];

    // The nodes that a fault or an eviction is dealing with.
    private readonly HashSet<SimulatedNode> _busy = [];

    private VoterStorm(SimulationRun simulation, bool hidesFailures)
    {
        _simulation = simulation;
        var machines = "abcdefg".ToDictionary(name => $"{name}", _ => TimingProfile.Wan);
        _cluster = new(simulation, Mistake.None, machines) { HasFailsafe = true, Committed = CheckRecords };
        _etcd = new(simulation, _cluster) { HidesFailures = hidesFailures };
    }

    public int Evictions { get; private set; }

    public int Removals => _etcd.Removals;

    private VoterRoster Roster => new(_cluster.View());

    /// <param name="hidesFailures">True reports a crashed member of a node with a lease as healthy.</param>
    /// <exception cref="SimulationException">An invariant broke.</exception>
    public static VoterStorm Play(long seed, bool hidesFailures = false)
    {
        VoterStorm storm = null!;
        SimulationRun.Play(seed, simulation => (storm = new(simulation, hidesFailures)).RunAsync());
        return storm;
    }

    /// <summary>Evicts all three voters at the same moment. Each eviction is safe alone.</summary>
    /// <returns>How many succeeded.</returns>
    public static int EvictAllAtOnce(long seed)
    {
        VoterStorm storm = null!;
        SimulationRun.Play(seed, async simulation =>
        {
            storm = new(simulation, hidesFailures: false);
            await storm.FoundAsync();
            await simulation.Delay(TimeSpan.FromSeconds(10));
            await Task.WhenAll(storm._cluster.Nodes.Values.Take(3).Select(node => storm.EvictAsync(node, false)));
            await simulation.Until(storm.IsSettled, LongEnough, "a voter is left");
        });
        return storm.Evictions;
    }

    private async Task RunAsync()
    {
        await FoundAsync();
        for (var fault = 0; fault < Faults; fault++)
        {
            // Half of the faults follow each other closely, so that they meet a change that is under way.
            await _simulation.Delay(_simulation.Between(1, _simulation.Random.Next(2) == 0 ? 1500 : 20_000));
            var idle = _cluster.Nodes.Values.Where(node => !_busy.Contains(node)).ToList();
            if (idle.Count > 0)
                _running.Add(StrikeAsync(idle[_simulation.Random.Next(idle.Count)]));
        }

        await Task.WhenAll(_running);
        await _simulation.Until(IsSettled, LongEnough, "the records and etcd have the voters that the rule wants");
        await _cluster.UntilServed(Role, LongEnough);
    }

    private async Task FoundAsync()
    {
        ClusterSettings settings = new()
        {
            Id = "id",
            Name = "simulated",
            Profile = TimingProfile.Wan.Name,
            Generation = 1,
            Format = VoterPolicy.SinceFormat,
            Voters = Policy,
            Quarantine = QuarantinePolicy.Default with { Time = TimeSpan.FromMinutes(1) },
        };
        await _cluster.WriteAsync(RegistryKeys.Settings, settings, RegistryJson.Default.ClusterSettings);
        foreach (var node in _cluster.Nodes.Values)
            node.PowerOff();
        foreach (var node in _cluster.Nodes.Values.Take(3))
        {
            await JoinAsync(node, votes: true);
            _etcd.Add(node.Name.Value, isLearner: false);
        }

        await _cluster.DeclareAsync(SimulatedCluster.RoleOf(Role));
        await _cluster.UntilServed(Role, LongEnough);
    }

    private async Task StrikeAsync(SimulatedNode node)
    {
        _busy.Add(node);
        var away = _simulation.Between(500, _simulation.Random.Next(4) == 0 ? 90_000 : 30_000);
        var isMember = Roster.Nodes.Any(member => member.Name == node.Name);
        await (
            !isMember
                ? JoinAsync(node, votes: false)
                : _simulation.Random.Next(9) switch
                {
                    0 => PowerCycleAsync(node, away),
                    1 => IsolateAsync(node, away),
                    2 or 3 => CrashMemberAsync(node, away),
                    4 => ToggleExclusionAsync(node),
                    _ => EvictAsync(node, isUrgent: _simulation.Random.Next(4) == 0),
                }
        );
        _busy.Remove(node);
    }

    private async Task JoinAsync(SimulatedNode node, bool votes)
    {
        await _cluster.Health.Up;
        _simulation.Note($"{node.Name} joins");
        NodeRecord record = new()
        {
            Name = node.Name,
            Kind = NodeKind.Member,
            Voter = votes,
            Address = EtcdModel.AddressOf(node.Name.Value),
            ApiPort = 1,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };
        await _cluster.WriteAsync(RegistryKeys.Node(node.Name), record, RegistryJson.Default.NodeRecord);
        await BootAsync(node);
    }

    private async Task BootAsync(SimulatedNode node)
    {
        await node.BootAsync();
        var (agent, changes) = (node.Agent!, ChangesOf(node));
        if (_etcd.Members.Count > 0)
            _etcd.Update();
        var reconciler = new VoterReconciler(node.Name, agent.Feed, changes, node.Journal, _simulation.Time);
        await agent.Actor.AskAsync(() =>
        {
            Watch(reconciler.RunAsync(CancellationToken.None));
            Watch(FollowVoteAsync(node, changes));
            return Task.FromResult(0);
        });
    }

    private VoterChanges ChangesOf(SimulatedNode node) =>
        new(node.Name, node.Agent!.Feed, node.Agent.Registry.Store, _etcd.ClientOf(node), node.Journal);

    /// <summary>The model of <see cref="LocalVote"/>. It acts on what it observed a moment ago.</summary>
    private async Task FollowVoteAsync(SimulatedNode node, VoterChanges changes)
    {
        var (name, feed) = (node.Name.Value, node.Agent!.Feed);
        while (true)
        {
            await _simulation.Delay(_simulation.Between(200, 1500));
            var known = feed.Current?.View.Nodes.GetValueOrDefault(node.Name).Value;
            if (known is null || (known.VoteOffer is null && known.Voter == _etcd.HasData(name)))
                continue;
            try
            {
                var view = await changes.ObserveAsync(CancellationToken.None);
                var own = view.Nodes[node.Name].Value;
                if (view.ObservedVoters is not { } observed || own.Intent == NodeIntent.Evicted)
                    continue;
                var listed = observed.MemberOf(node.Name);
                if (!_etcd.HasData(name) && own.VoteOffer is not null)
                    _etcd.Add(name, isLearner: true);
                else if (_etcd.HasData(name) && !own.Voter && listed is null)
                    _etcd.Discard(name);
                else if (own.VoteOffer is not null && listed is { IsLearner: true })
                    _etcd.Promote(listed.Id);
            }
            catch (StoreUnavailableException)
            {
                // It looks again.
            }
        }
    }

    private async Task PowerCycleAsync(SimulatedNode node, TimeSpan away)
    {
        node.PowerOff();
        _etcd.Failed();
        await _simulation.Delay(away);
        await BootAsync(node);
    }

    private async Task IsolateAsync(SimulatedNode node, TimeSpan away)
    {
        _simulation.Note($"{node.Name} is cut off");
        FailsafeFaults.Isolate([node]);
        _etcd.Failed();
        await _simulation.Delay(away);
        FailsafeFaults.Reconnect([node]);
        _etcd.Update();
    }

    private async Task CrashMemberAsync(SimulatedNode node, TimeSpan away)
    {
        _simulation.Note($"the etcd member of {node.Name} crashes");
        _etcd.Crash(node.Name.Value);
        await _simulation.Delay(away);
        _etcd.Repair(node.Name.Value);
    }

    private async Task ToggleExclusionAsync(SimulatedNode node)
    {
        await _cluster.Health.Up;
        var record = _cluster.View().Nodes[node.Name].Value;
        record = record with { Settings = record.Settings is null ? new() { Vote = NodeSettings.NeverVote } : null };
        _simulation.Note($"{node.Name} is set to vote={record.Settings?.Vote}");
        await _cluster.WriteAsync(RegistryKeys.Node(node.Name), record, RegistryJson.Default.NodeRecord);
    }

    // The administrator powers the machine off as soon as its member is gone, and it never returns with its data.
    private async Task EvictAsync(SimulatedNode node, bool isUrgent)
    {
        var others = Roster.Nodes.Select(other => _cluster[other.Name.Value]).Where(other => other != node).ToList();
        if (others.Count == 0 || others[_simulation.Random.Next(others.Count)] is not { Agent: { } agent } asked)
            return;
        if (asked.Kernel.IsDead)
            return;
        _simulation.Note($"{asked.Name} evicts {node.Name}{(isUrgent ? " urgently" : "")}");
        var removal = new NodeRemoval(asked.Name, agent.Operations, ChangesOf(asked), _simulation.Time);
        var asking = agent.Actor.AskAsync(async () =>
        {
            try
            {
                return await removal.RemoveAsync(node.Name, Nothing, isUrgent, CancellationToken.None);
            }
            catch (HoldfastException refused)
            {
                _simulation.Note($"the eviction of {node.Name} fails: {refused.Message}");
                return false;
            }
        });
        await Task.WhenAny(asking, _simulation.Delay(TimeSpan.FromSeconds(40))); // The asked node may lose its power.
        if (asking.IsFaulted)
            await asking;
        await _simulation.Delay(TimeSpan.FromSeconds(1));
        if (Roster.Nodes.Any(member => member.Name == node.Name))
            return;
        Evictions++;
        await _simulation.Until(
            () => _etcd.MemberOf(node.Name.Value) is null,
            LongEnough,
            $"the member of {node.Name} is removed"
        );
        node.PowerOff();
        _etcd.Discard(node.Name.Value);

        static Task<(StoreCondition[], StoreWrite[])> Nothing(NodeRecord node, CancellationToken stop) =>
            Task.FromResult<(StoreCondition[], StoreWrite[])>(([], []));
    }

    private void CheckRecords(StoreTransaction transaction)
    {
        if (!transaction.Writes.Any(write => write.Key.StartsWith(RegistryKeys.Nodes, StringComparison.Ordinal)))
            return;
        if (Roster.Nodes.Count(node => node.VoteOffer is not null) > 1)
            _simulation.Fail("Two nodes have an offer to vote.");
        if (Roster.Voters.Count == 0)
            _simulation.Fail("No voter is left.");
    }

    private bool IsSettled()
    {
        var roster = Roster;
        var voters = roster.Voters.Select(node => node.Name.Value).ToList();
        var eligible = roster.Nodes.Count(node => !VoterRoster.IsExcluded(node));
        var excluded = roster.Voters.Count(VoterRoster.IsExcluded);
        var isComplete =
            eligible < 3
                ? voters.Count <= 3 && voters.Count - excluded == eligible
                : voters.Count == (eligible < 5 ? 3 : 5) && excluded == 0;
        return isComplete
            && roster.Offered is null
            && _etcd.Members.All(member => !member.IsLearner)
            && _etcd.Members.Select(member => member.Name).Order().SequenceEqual(voters)
            && roster.Nodes.All(node => _etcd.HasData(node.Name.Value) == node.Voter);
    }

    private async void Watch(Task loop)
    {
        try
        {
            await loop;
        }
        catch (Exception exception)
        {
            _simulation.Fail(exception);
        }
    }
}
