namespace Holdfast.Cluster.Replication;

/// <summary>What a forced promotion of one member would lose.</summary>
/// <param name="Bytes">
/// The WAL that it is known to lack; null when that cannot be told. Commits after the last report add to it.
/// </param>
/// <param name="Description">The object of "would lose".</param>
public sealed record PromotionLoss(long? Bytes, string Description);
