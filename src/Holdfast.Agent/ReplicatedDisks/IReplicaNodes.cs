using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.ReplicatedDisks;

namespace Holdfast.Agent.ReplicatedDisks;

/// <summary>Runs the operations of <see cref="ReplicaSetup"/> on any node.</summary>
internal interface IReplicaNodes
{
    Task<ReplicaSurvey> SurveyAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken);

    Task<bool> TryZeroAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken);

    Task InitializeAsync(NodeName node, ReplicaOrder order, CancellationToken cancellationToken);

    /// <summary>Returns the new size.</summary>
    Task<long> GrowAsync(NodeName node, DiskRecord disk, CancellationToken cancellationToken);

    /// <summary>Returns null if the node does not answer or does not run its copy.</summary>
    Task<DiskActivity?> FindActivityAsync(NodeName node, DiskRecord disk, CancellationToken cancellationToken);
}
