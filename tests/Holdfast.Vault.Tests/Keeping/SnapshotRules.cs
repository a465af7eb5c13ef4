using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Tests.Keeping;

internal static class SnapshotRules
{
    /// <summary>Applies the rules to snapshots as one group, and returns the newest first.</summary>
    public static IReadOnlyList<KeepDecision> Decide(
        IEnumerable<Snapshot> snapshots,
        KeepRules rules,
        DateTimeOffset now
    ) =>
        [
            .. snapshots
                .OrderByDescending(snapshot => snapshot.Time)
                .Zip(KeepPlanner.Decide([.. snapshots.Select(SnapshotPoints.ToPoint)], rules, now), KeepDecision.Of),
        ];
}
