using Holdfast.Contracts.Coverage;

namespace Holdfast.Management.Coverage;

/// <summary>One evaluation of the vaults' listings. Every view of protection is derived from it.</summary>
/// <param name="Copies">By the policy's name, the item's key and the vault's name.</param>
internal sealed record CoverageResult(
    CoverageReport Report,
    IReadOnlyDictionary<(string Policy, string Item, string Vault), PolicyCopy> Copies
)
{
    /// <summary>Gets the jobs that have to take a base backup, because their log cannot be replayed.</summary>
    public IReadOnlyList<string> DueBackups { get; init; } = [];

    /// <summary>Gets the items of which an administrator has just given up restore points.</summary>
    public IReadOnlySet<string> AcceptedLosses { get; init; } = new HashSet<string>();
}
