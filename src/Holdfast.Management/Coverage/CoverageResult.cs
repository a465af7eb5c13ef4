using Holdfast.Contracts.Coverage;

namespace Holdfast.Management.Coverage;

/// <summary>One evaluation of the vaults' listings. Every view of protection is derived from it.</summary>
/// <param name="Copies">By the policy's name, the item's key and the vault's name.</param>
internal sealed record CoverageResult(
    CoverageReport Report,
    IReadOnlyDictionary<(string Policy, string Item, string Vault), PolicyCopy> Copies
);
