using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Cluster.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>Runs this node's etcd member while it votes, and keeps the list of voters current.</summary>
internal sealed class EtcdFeature : IAgentFeature, IDisposable
{
    private readonly NodeContext _node;

    public EtcdFeature(NodeContext node)
    {
        _node = node;
        var supervisor = node.Local is { Keys: { } keys, EtcdOptions: not null, Identity: { Client: false } identity }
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
        var upkeep = new EtcdUpkeep(_node.Local.OwnMemberOptions!);
        Add("etcd maintenance", new UpkeepKeeper(upkeep, _node.Journal, _node.Time).RunAsync);
        Add("etcd stream check", new SilentStreamCloser(_node.Local, _node.Journal, _node.Time).RunAsync);
        Add("store copy tracking", new MarkKeeper(_node.Local, Member, mark, _node.Time).RunAsync);

        void Add(string name, Func<CancellationToken, Task> loop) =>
            loops.Add(name, stop => Member.WhileMemberAsync(loop, stop));
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited { Unit: EtcdSupervisor.Unit } exited && Member.Supervisor is { } etcd)
            _ = etcd.OnExitAsync(
                exited.ExitCode,
                Member.Turn,
                () => _node.Condition.LeftBehind is not null || Member.Supervisor is null,
                CancellationToken.None
            );
    }

    public void Dispose() => Member.Dispose();

    /// <summary>Saves the voters' addresses and the store's identity, also for the next start.</summary>
    private async Task FollowVotersAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (state, isCurrent) = (_node.Feed.Current, _node.Feed.Trouble is null);

            // While the store is unreachable, the view may be older than the voters that a search has found.
            if (state is not null && isCurrent && _node.Condition.LeftBehind is null)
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

            if (isCurrent)
                await _node.Feed.WaitForNewsAsync(state, cancellationToken);
            else
                await _node.Feed.WaitForChangeAsync(state, cancellationToken);
        }
    }
}
