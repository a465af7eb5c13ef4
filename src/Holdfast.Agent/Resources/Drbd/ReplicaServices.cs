using Holdfast.Cluster.Naming;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>What the copies on one node share.</summary>
/// <param name="OpenSecret">Returns the secret with which the nodes authenticate their DRBD connections.</param>
internal sealed record ReplicaServices(
    NodeName Node,
    DiskStore Store,
    DrbdModule Module,
    ILeash Leash,
    Func<CancellationToken, Task<string>> OpenSecret,
    TimeProvider Time
);
