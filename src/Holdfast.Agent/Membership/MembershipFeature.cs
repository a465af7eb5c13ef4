using Holdfast.Agent.Etcd;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;
using Holdfast.Hosting;

namespace Holdfast.Agent.Membership;

/// <summary>Admits and evicts nodes, and keeps this node's certificate and cluster key current.</summary>
internal sealed class MembershipFeature : IAgentFeature
{
    private readonly NodeContext _node;
    private readonly LocalMember _member;
    private readonly EtcdMembers _members;
    private readonly LeaseKeeper _keeper;
    private readonly ClusterOperations _operations;
    private readonly BusyDiskCheck _busyDisks;
    private readonly PeerFeature _peers;

    public MembershipFeature(
        NodeContext node,
        EtcdFeature etcd,
        LeaseFeature leases,
        OperationsFeature operations,
        PeerFeature peers
    )
    {
        (_node, _member, _keeper, _operations, _peers) = (node, etcd.Member, leases.Keeper, operations.Cluster, peers);
        _busyDisks = operations.BusyDisks;
        ClusterKeys = new ClusterKeyKeeper(node.Local, _operations, node.Time);
        Secrets = new SealedSecrets(node.Local.RetryingRegistry, stop =>
            node.Local.Keys is null ? Task.FromResult((node.Local.SealingKey, 0L)) : ClusterKeys.CurrentAsync(stop)
        );
        _members = new EtcdMembers(node.Local, _member.Voters);
        VoterChanges = new VoterChanges(node.Name, node.Feed, node.Registry.Store, _members, node.Journal);
        var removal = new NodeRemoval(node.Name, _operations, VoterChanges, node.Time);
        Admission = new Admission(node.Local, _member, _operations, ClusterKeys, removal, node.Journal, node.Time);
        Certificates = new CertificateKeeper(node.Local, _keeper, Admission, node.Journal, node.Time);
        Probe = new NodeProbe(node.Name, () => node.Local.Keys?.LoadClusterKey(), node.Time);
        MemberTrust = new MemberTrust(node.Local, _member, _operations);
        NodeSettings = new NodeSettingsOperations(
            _operations,
            node.Local.RetryingRegistry,
            node.Journal,
            node.Local.Keys is null ? null : ClusterKeys.CurrentAsync
        );
    }

    public ClusterKeyKeeper ClusterKeys { get; }

    public SealedSecrets Secrets { get; }

    public VoterChanges VoterChanges { get; }

    public Admission Admission { get; }

    public CertificateKeeper Certificates { get; }

    public NodeProbe Probe { get; }

    public MemberTrust MemberTrust { get; }

    public NodeSettingsOperations NodeSettings { get; }

    public void AddLoops(NodeLoops loops)
    {
        var (local, journal, time) = (_node.Local, _node.Journal, _node.Time);
        loops.Add("reactivation after restart", ReactivateAsync);
        loops.Add("evicted node cleanup", new EvictionKeeper(local, _member, journal, time).RunAsync);
        loops.Add("cluster key update", ClusterKeys.RunAsync);
        loops.Add("certificate renewal", Certificates.RunAsync);
        loops.Add(
            "certificate authority update",
            new AuthorityKeeper(local, _keeper, Certificates, MemberTrust, journal, time).RunAsync
        );
        loops.AddOnce(Admission.VoteAsync);
        if (_member.Launcher is null)
            return;
        loops.Add("voter selection", new VoterReconciler(local.Name, local.Feed, VoterChanges, journal, time).RunAsync);
        loops.Add(
            "etcd membership",
            new LocalVote(local, _node.Condition, _member, _members, VoterChanges, _operations, journal, time).RunAsync
        );
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        new NodeEndpoints(
            _operations,
            Admission,
            Certificates,
            NodeSettings,
            Probe,
            _busyDisks,
            _peers.ClientFor,
            _node.Journal
        ).Map(routes);
        new JoinEndpoints(_node.Feed, Admission, _node.Journal).Map(routes);
        var tokens = new JoinTokenStore(_node.Local.RetryingRegistry.Store, _node.Time);
        routes.Map(ClusterApi.ListJoinTokens, http => tokens.ListAsync(http.RequestAborted));
        routes.Map(ClusterApi.RevokeJoinToken, http =>
            tokens.RevokeAsync(NodeApi.Part(http, "id"), http.RequestAborted)
        );
        routes.Map(ClusterApi.SetVoters, (http, request) =>
            _node.Local.EtcdOptions is not null
                ? _operations.SetVotersAsync(request, http.RequestAborted)
                : throw new HoldfastException(
                    ErrorKind.Conflict,
                    "node.no-votes",
                    "This cluster does not use etcd as its store, so it has no voters."
                )
        );
    }

    /// <summary>A node drains itself at an orderly shutdown. Back, it may host roles again.</summary>
    private async Task ReactivateAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (state, holds) = (_node.Feed.Current, _keeper.Holds);
            if (holds && state is not null && state.View.Nodes.TryGetValue(_node.Name, out var record))
            {
                if (record.Value is { ShuttingDown: false, StoppingSince: null })
                    break;
                await _operations.UpdateNodeAsync(
                    _node.Name,
                    node =>
                        node with
                        {
                            ShuttingDown = false,
                            StoppingSince = null,
                            Intent = node.ShuttingDown ? NodeIntent.Active : node.Intent,
                        },
                    cancellationToken
                );
            }

            await _node.Feed.WaitForTurnAsync(state, holds, cancellationToken);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _node.Time, cancellationToken);
    }
}
