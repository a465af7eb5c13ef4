using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>When a primary that stopped cleanly starts as a primary again, without recovery (replication rule 15).</summary>
public static class ResumeRules
{
    /// <summary>Whether every planner understands a member that stays stopped.</summary>
    public static bool AreSupported(ClusterView view) => view.Settings?.Format >= ReplicationSpec.OperationsFormat;

    /// <summary>Where a copy's shutdown record must be for it to resume; null if it must start as a standby.</summary>
    public static WalPosition? ExpectedShutdown(ClusterView view, RoleName role, DataCopy? copy) =>
        AreSupported(view)
        && view.ReplicationOf(role) is { CleanStop: { } stop } record
        && record.Primary == copy
        && stop.Position.Timeline == record.Timeline
        && !PromotionRules.IsStale(view, role, record)
        && !IsHeadedElsewhere(view, role, copy.Node)
            ? stop.Position
            : null;

    /// <summary>The record that the owner must commit before it resumes.</summary>
    public static ReplicationRecord Claim(ReplicationRecord record, Epoch epoch) =>
        record with
        {
            Epoch = epoch,
            CleanStop = null,
            Forced = null,
            Upgrade = MajorUpgradeRules.Interrupt(record.Upgrade),
        };

    // The next primary may need this member as its standby at once.
    private static bool IsHeadedElsewhere(ClusterView view, RoleName role, NodeName node) =>
        view.PlacementOf(role) is { } placement
        && (placement.Phase == PlacementPhase.Assigned ? placement.Owner : placement.Target ?? node) != node;
}
