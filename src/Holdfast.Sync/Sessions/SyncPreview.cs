namespace Holdfast.Sync.Sessions;

/// <summary>What a run would do.</summary>
/// <param name="Actions">The first actions, up to the requested limit.</param>
/// <param name="Totals">The totals of all actions.</param>
/// <param name="Hold">Why the brake would hold the plan, if it would.</param>
/// <param name="Failures">The first paths that are already known to fail or to be skipped. The status counts all.</param>
public sealed record SyncPreview(
    IReadOnlyList<SyncAction> Actions,
    SyncTotals Totals,
    SyncHold? Hold,
    IReadOnlyList<SyncFailure> Failures
);
