using Holdfast.Agent.Etcd;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Simulation.Voting;

/// <summary>
/// etcd's member list, without its own checks. The simulated store is down whenever no majority of these voters runs.
/// </summary>
internal sealed class EtcdModel(SimulationRun simulation, SimulatedCluster cluster)
{
    // Longer than a survey and a late removal take together. No decision can know of a more recent failure.
    private static readonly TimeSpan Unknowable = TimeSpan.FromSeconds(6);

    private readonly List<EtcdMember> _members = [];
    private readonly Dictionary<string, ulong> _data = [];
    private readonly HashSet<string> _crashed = [];
    private ulong _lastId;
    private TimeSpan _failedAt = -Unknowable;

    public IReadOnlyList<EtcdMember> Members => _members;

    public int Removals { get; private set; }

    /// <summary>Gets whether reports call every member healthy, as if only leases were looked at.</summary>
    public bool HidesFailures { get; init; }

    public static string AddressOf(string node) => $"10.0.0.{node[0] - 'a' + 1}";

    public static bool IsReachable(SimulatedNode node) =>
        node is { Agent: not null, Store.IsCut: false, Kernel.IsDead: false };

    public bool HasData(string node) => _data.ContainsKey(node);

    public EtcdMember? MemberOf(string node) => _members.Find(member => member.Name == node);

    /// <summary>Adds a member with new data. etcd allows one learner.</summary>
    public void Add(string node, bool isLearner)
    {
        if (isLearner && _members.Exists(member => member.IsLearner))
            return;
        _members.Add(new(_data[node] = ++_lastId, node, [new(EtcdAddress.PeerUrl(AddressOf(node)))], [], isLearner));
        Changed($"{node} is added");
    }

    public void Promote(ulong id)
    {
        if (
            _members.FindIndex(member => member.Id == id && Runs(member)) is not (>= 0 and var index)
            || cluster.Health.IsDown
        )
            return;
        _members[index] = _members[index] with { IsLearner = false };
        Changed($"{_members[index].Name} is promoted");
    }

    public void Discard(string node)
    {
        _data.Remove(node);
        Changed($"{node} discards its data");
    }

    /// <summary>Stops a member while its node keeps its lease.</summary>
    public void Crash(string node)
    {
        _crashed.Add(node);
        Failed();
    }

    public void Repair(string node)
    {
        _crashed.Remove(node);
        Update();
    }

    /// <summary>Takes note that a node has just lost its power or its network.</summary>
    public void Failed()
    {
        _failedAt = simulation.Time.Now;
        Update();
    }

    public void Update()
    {
        var voters = _members.Where(member => !member.IsLearner).ToList();
        cluster.Health.IsDown = voters.Count(Runs) <= voters.Count / 2;
    }

    public IEtcdMembers ClientOf(SimulatedNode node) => new Client(this, node);

    private bool Runs(EtcdMember member) =>
        IsReachable(cluster[member.Name])
        && !_crashed.Contains(member.Name)
        && _data.GetValueOrDefault(member.Name) == member.Id;

    private void Changed(string what)
    {
        var hadQuorum = !cluster.Health.IsDown;
        Update();
        simulation.Note($"etcd: {what}; members: {string.Join(' ', _members.Select(member => member.Name))}");
        if (hadQuorum && cluster.Health.IsDown && (simulation.Time.Now - _failedAt > Unknowable || _members.Count == 0))
            simulation.Fail($"The quorum is lost because {what}.");
    }

    private async Task<ObservedVoters?> SurveyAsync(SimulatedNode asking, ClusterView view)
    {
        await simulation.Delay(simulation.Between(1, 50));
        ObservedVoters? observed = null;
        if (IsReachable(asking) && !cluster.Health.IsDown)
        {
            var leader = _members.First(member => !member.IsLearner && Runs(member)).Id;
            var healthy = new EtcdStatus(1, 0, leader, "3.5.16", 0, 0, 1, 1, 1, []);
            observed = VoterRules.Judge(
                [.. IntendedVoter.AllOf(view).Select(voter => (voter, Answers(voter.Node) ? healthy : null))],
                _members
            ) with
            {
                Members = VoterRules.Identify(_members, view, leader),
            };
        }

        await simulation.Delay(simulation.Between(1, simulation.Random.Next(10) == 0 ? 3000 : 50));
        return observed;

        bool Answers(NodeName node) => HidesFailures || (MemberOf(node.Value) is { } member && Runs(member));
    }

    /// <returns>Whether the caller hears of it.</returns>
    private async Task<bool> RemoveAsync(SimulatedNode asking, ulong id)
    {
        if (!IsReachable(asking))
            return false;
        await simulation.Delay(simulation.Between(1, simulation.Random.Next(5) == 0 ? 2000 : 50));
        if (cluster.Health.IsDown)
            return false;
        if (_members.Find(member => member.Id == id) is { } removed)
        {
            _members.Remove(removed);
            Removals++;
            Changed($"{removed.Name} is removed");
        }

        return simulation.Random.Next(5) > 0;
    }

    private Task<T> AskAsync<T>(Func<Task<T>> call) => simulation.World.AskAsync(call);

    private sealed class Client(EtcdModel etcd, SimulatedNode node) : IEtcdMembers
    {
        public Task<ObservedVoters?> AskAsync(CancellationToken cancellationToken) =>
            node.Agent?.Feed is { Trouble: null, Current.View: var view }
                ? etcd.AskAsync(() => etcd.SurveyAsync(node, view))
                : Task.FromResult<ObservedVoters?>(null);

        // The model's leader is whichever voter runs.
        public Task MoveLeaderAsync(ClusterView view, ObservedMember leader, CancellationToken cancellationToken) =>
            Task.CompletedTask;

        public async Task RemoveAsync(ClusterView view, ObservedMember member, CancellationToken cancellationToken)
        {
            if (!await etcd.AskAsync(() => etcd.RemoveAsync(node, member.Id)))
                throw new StoreUnavailableException("etcd did not answer.");
        }
    }
}
