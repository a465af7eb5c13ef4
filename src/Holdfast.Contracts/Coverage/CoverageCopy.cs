namespace Holdfast.Contracts.Coverage;

/// <summary>An item's newest usable restore point in one vault. Null means unknown.</summary>
/// <param name="Vault">Its name, or its location if it is not registered.</param>
/// <param name="Time">When the snapshot began; for a database with WAL backups, the time of their newest data.</param>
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
)
{
    /// <summary>Gets how old it may be: the item's RPO, or else the one that the schedule implies.</summary>
    public double? RpoSeconds { get; init; }

    /// <summary>Gets whether it is older than that.</summary>
    public bool Stale { get; init; }

    /// <summary>Gets when it stops counting unless its vault answers; null if the vault is not slow.</summary>
    public DateTimeOffset? UnconfirmedUntil { get; init; }
}
