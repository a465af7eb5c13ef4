using Holdfast.Contracts.Coverage;

namespace Holdfast.Management.Coverage;

/// <summary>An administrator's decision to leave gaps of an item open.</summary>
/// <param name="Item">The item's ID.</param>
/// <param name="Gaps">The kinds of gap that it had then. Any other is not accepted.</param>
internal sealed record Acceptance(string Item, IReadOnlyList<string> Gaps, GapAcceptance Details)
{
    /// <summary>What remains once closed gaps are removed, so that a gap that returns is open again; null for nothing.</summary>
    /// <param name="item">The item now; null if it is not listed.</param>
    public Acceptance? Remaining(CoverageItem? item)
    {
        // A server that was discovered on a machine is not listed while it is stopped.
        if (item is null)
            return Item.StartsWith($"{ItemKinds.Database}:/", StringComparison.Ordinal) ? this : null;

        // Without a restore point, the other gaps are not reported.
        var kept = Gaps.Where(kind => item.Gaps.Any(gap => gap.Kind == kind || gap.Kind == CoverageGap.NoRestorePoint))
            .ToList();
        return kept.Count == Gaps.Count ? this
            : kept.Count == 0 ? null
            : this with { Gaps = kept };
    }
}
