namespace Holdfast.Cluster.Settings;

/// <summary>A cluster whose configuration backup was restored into this one.</summary>
/// <param name="Until">The time of the restore. Its snapshots up to then count as this cluster's.</param>
public sealed record ClusterPredecessor(string Id, DateTimeOffset Until);
