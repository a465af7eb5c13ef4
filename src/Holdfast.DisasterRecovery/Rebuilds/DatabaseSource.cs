using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>The backup from which a replicated database is restored.</summary>
/// <param name="Restore">The resource's <c>restore</c> map; null if it cannot be restored.</param>
/// <param name="Blocker">Why it cannot.</param>
internal sealed record DatabaseSource(Dictionary<string, string>? Restore, string? Blocker = null)
{
    public IReadOnlyList<RecoverySnapshot> Snapshots { get; init; } = [];

    public ExpectedPrimary? Point { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];
}
