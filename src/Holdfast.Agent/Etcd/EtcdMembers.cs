using Holdfast.Agent.Local;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Voting;
using Holdfast.Store;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Etcd;

/// <summary>Changes etcd's member list through the voters that work.</summary>
internal sealed class EtcdMembers(LocalNode local, VoterSurvey survey) : IEtcdMembers
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);

    /// <summary>Adds a learner in place of any member at its address. Returns its <c>--initial-cluster</c>.</summary>
    public static async Task<string> AnnounceAsync(
        EtcdCluster etcd,
        NodeName node,
        string address,
        CancellationToken cancellationToken
    )
    {
        var url = new Uri(EtcdAddress.PeerUrl(address));
        var members = await etcd.MembersAsync(cancellationToken);
        foreach (var stale in members.Where(member => member.PeerAddresses.Contains(url)))
            await etcd.RemoveMemberAsync(stale.Id, cancellationToken);
        var (added, all) = await etcd.AddLearnerAsync(url, cancellationToken);
        return string.Join(
            ',',
            from member in all
            from peer in member.PeerAddresses
            select $"{(member.Id == added.Id ? node.Value : member.Name)}={peer.GetLeftPart(UriPartial.Authority)}"
        );
    }

    public Task<ObservedVoters?> AskAsync(CancellationToken cancellationToken) => survey.AskAsync(cancellationToken);

    public async Task RemoveAsync(ClusterView view, ObservedMember member, CancellationToken cancellationToken)
    {
        if (member.IsLeader) // Removing the leader would stall every renewal for an election.
            await MoveLeaderAsync(view, member, cancellationToken);
        using var etcd = Connect(view);
        await etcd.RemoveMemberAsync(member.Id, cancellationToken);
    }

    /// <exception cref="StoreUnavailableException">No voter works.</exception>
    public EtcdCluster Connect(ClusterView view)
    {
        var roster = new VoterRoster(view);
        var addresses = roster.Voters.Where(roster.Works).Select(node => node.Address).ToList();
        return addresses.Count > 0 ? Connect(addresses) : throw new StoreUnavailableException("No voter is available.");
    }

    public async Task MoveLeaderAsync(ClusterView view, ObservedMember leader, CancellationToken cancellationToken)
    {
        var (roster, address) = (new VoterRoster(view), view.Nodes[leader.Node!.Value].Value.Address);
        if (roster.Voters.FirstOrDefault(roster.Works) is not { } next)
            return;
        try
        {
            using var etcd = Connect([address]);
            var successor = view.ObservedVoters!.MemberOf(next.Name)!.Id;
            await etcd.MoveLeaderAsync(new(EtcdAddress.ClientUrl(address)), successor, cancellationToken);
        }
        catch (HoldfastException)
        {
            // The others elect a leader instead, which leases outlast.
        }
    }

    private EtcdCluster Connect(IEnumerable<string> addresses) =>
        new(
            local.EtcdOptions! with
            {
                Endpoints = [.. addresses.Select(address => new Uri(EtcdAddress.ClientUrl(address)))],
                ConnectTimeout = ConnectLimit,
            }
        );
}
