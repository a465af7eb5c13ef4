using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Collecting;

/// <summary>A role that came online or was taken offline.</summary>
public sealed record CollectedOwner(DateTimeOffset At, Epoch Epoch, OwnerEntry Entry);
