using Holdfast.Cluster.Planning;

namespace Holdfast.Agent.Etcd;

/// <summary>etcd's member list, as far as a change of voters needs it. The simulation has a model of it.</summary>
internal interface IEtcdMembers
{
    /// <summary>Asks who votes; null while no member has a leader.</summary>
    Task<ObservedVoters?> AskAsync(CancellationToken cancellationToken);

    /// <summary>Asks the leader to hand its leadership to a voter that works. It may fail unnoticed.</summary>
    Task MoveLeaderAsync(ClusterView view, ObservedMember leader, CancellationToken cancellationToken);

    /// <param name="view">The cluster, with the report that listed the member.</param>
    /// <exception cref="HoldfastException">etcd refused or did not answer. It may have removed the member.</exception>
    Task RemoveAsync(ClusterView view, ObservedMember member, CancellationToken cancellationToken);
}
