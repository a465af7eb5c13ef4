using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>Runs this voter's etcd member, and keeps the list of voters current.</summary>
internal sealed class EtcdFeature : IAgentFeature, IDisposable
{
    private readonly NodeContext _node;

    public EtcdFeature(NodeContext node)
    {
        _node = node;
        var supervisor = node.Local is { Keys: { } keys, EtcdOptions: not null, Identity: { Voter: true } identity }
            ? new EtcdSupervisor(
                identity,
                keys,
                node.Options.StateDirectory,
                node.Local.StoreProfile,
                node.Leash,
                node.Time,
                node.Journal
            )
            : null;
        var mark = supervisor is null ? null : new CopyMark(supervisor.DataDirectory, node.Options.RunDirectory);
        Member = new LocalMember(node.Local, node.Condition, supervisor, mark, node.Time);
    }

    public LocalMember Member { get; }

    public void AddLoops(NodeLoops loops)
    {
        if (_node.Local.Identity.Store != StoreKind.Embedded)
            loops.Add("voter list update", FollowVotersAsync);
        if (Member.Mark is not { } mark)
            return;
        loops.Add(
            "etcd maintenance",
            new UpkeepKeeper(new EtcdUpkeep(_node.Local.EtcdOptions!), _node.Journal, _node.Time).RunAsync
        );
        loops.Add("etcd stream check", new SilentStreamCloser(_node.Local, _node.Journal, _node.Time).RunAsync);
        loops.Add("store copy tracking", new MarkKeeper(_node.Local, Member, mark, _node.Time).RunAsync);
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited { Unit: EtcdSupervisor.Unit } exited && Member.Supervisor is { } etcd)
            _ = etcd.OnExitAsync(
                exited.ExitCode,
                Member.Turn,
                () => _node.Condition.LeftBehind is not null,
                CancellationToken.None
            );
    }

    public void Dispose() => Member.Dispose();

    /// <summary>Saves the voters' addresses and the store's identity, also for the next start.</summary>
    private async Task FollowVotersAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = _node.Feed.Current;
            if (state is not null && _node.Condition.LeftBehind is null)
            {
                var voters = state
                    .View.Nodes.Values.Where(node => node.Value is { Voter: true, Intent: not NodeIntent.Evicted })
                    .Select(node => node.Value.Address)
                    .Order(StringComparer.Ordinal)
                    .ToArray();
                var known = _node.Local.Identity;
                var isSame = voters.Length == 0 || voters.SequenceEqual(known.Voters.Order(StringComparer.Ordinal));
                if (!isSame)
                    _node.Local.UseVoters(voters);
                var generation = state.View.Settings?.Generation ?? known.Generation;
                if (!isSame || generation != known.Generation || state.StoreId != known.StoreId)
                    _node.Local.Keep(before =>
                        before with
                        {
                            Voters = isSame ? before.Voters : voters,
                            Generation = generation,
                            StoreId = state.StoreId,
                        }
                    );
            }

            await _node.Feed.WaitForNewsAsync(state, cancellationToken);
        }
    }
}
