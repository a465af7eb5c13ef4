using Holdfast.Cluster.Settings;

namespace Holdfast.Contracts.DisasterRecovery;

/// <param name="Dropped">The oldest fork, if the cluster had no room left for it.</param>
public sealed record RecordedFork(RecoveryFork? Dropped);
