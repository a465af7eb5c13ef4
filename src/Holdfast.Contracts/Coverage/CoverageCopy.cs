namespace Holdfast.Contracts.Coverage;

/// <summary>An item's newest usable restore point in one vault. Null means unknown.</summary>
/// <param name="Vault">Its name, or its location if it is not registered.</param>
/// <param name="Time">When the snapshot began; for a database with WAL backups, when the last of those did.</param>
/// <param name="Listed">When the vault was last listed.</param>
public sealed record CoverageCopy(
    string Vault,
    string Snapshot,
    DateTimeOffset Time,
    string Consistency,
    DateTimeOffset? Listed,
    bool? OffNode,
    bool? OffStorage,
    bool? OffSite,
    bool? Immutable
);
