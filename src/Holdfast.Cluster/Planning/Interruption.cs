using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>A role that was fully online on this node when the node's lease expired.</summary>
public sealed record Interruption(RoleName Role, Epoch Epoch, ClockReading At);
