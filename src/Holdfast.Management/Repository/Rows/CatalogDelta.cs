using Holdfast.Contracts.Helpers.Vaults;

namespace Holdfast.Management.Repository.Rows;

/// <summary>One page of a vault's listing.</summary>
/// <param name="Unchanged">The indexes of the catalog's ranges that the vault has as they are.</param>
/// <param name="Entries">Other snapshots that it has.</param>
public sealed record CatalogDelta(IReadOnlyList<int> Unchanged, IReadOnlyList<CatalogueEntry> Entries)
{
    /// <summary>Gets the damage that a check has recorded in the vault.</summary>
    public VaultDamageInfo? Damage { get; init; }

    /// <summary>Gets when the test restores that the vault has on record failed, by snapshot ID.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset>? FailedTests { get; init; }
}
