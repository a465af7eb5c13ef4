namespace Holdfast.Cluster.Roles;

/// <summary>The snapshot that a recovery saved of a disk before erasing it.</summary>
/// <param name="Vault">The vault's location, as the nodes know it.</param>
public sealed record SafetyCopy(string Snapshot, string Vault);
