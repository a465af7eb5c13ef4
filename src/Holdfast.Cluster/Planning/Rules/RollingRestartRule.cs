using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Restarts the primary of a replicated role for a rolling restart, an upgrade or a rewind.</summary>
internal static class RollingRestartRule
{
    public static bool TryApply(PlanDraft draft, RoleState role, Placement placement, NodeName owner) =>
        role is { IsReplicated: true, IsOnline: true }
        && (
            TryStopForUpgrade(draft, role, placement, owner)
            || TryStopForRewind(draft, role, placement, owner)
            || TryRestart(draft, role, placement, owner)
        );

    private static bool TryStopForRewind(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        if (
            draft.View.RewindOf(role.Name) is not { Phase: RewindPhase.Switching } rewind
            || rewind.Epoch != placement.Epoch
        )
            return false;

        var because = Because.Of("rewind", $"{role.Name} stops, to continue with its restored copy.");
        draft.Place(role, placement.Releasing(ChangeKind.Restart, owner), because);
        return true;
    }

    private static bool TryStopForUpgrade(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        if (
            draft.View.ReplicationOf(role.Name)
                is not { Upgrade: { Phase: MajorUpgradePhase.Upgrading } upgrade } record
            || record.Epoch != placement.Epoch
        )
            return false;

        var because = Because.Of("major-upgrade", $"{role.Name} stops for its upgrade to PostgreSQL {upgrade.To}.");
        draft.Place(role, placement.Releasing(ChangeKind.Restart, owner), because);
        return true;
    }

    private static bool TryRestart(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        // At most once for each change: a parameter that stays pending must not cause one outage after another.
        if (placement.Kind == ChangeKind.Restart && role.Placement.Revision > role.SpecRevision)
            return false;
        if (RestartRules.Turn(draft.View, role.Name) is not { } turn || turn.Node != owner)
            return false;

        var other = draft.Candidates(role).FirstOrDefault(one => one.Eligible && one.Node != owner);
        var next = turn.Action == RestartAction.Switchover && other is not null ? other.Node : owner;
        var parameters = string.Join(", ", draft.View.ReportOf(role.Name, owner)!.PendingRestart);
        var what = next == owner ? $"restarts on {owner}" : $"moves from {owner} to {next}";
        var because = Because.Of("rolling-restart", $"{role.Name} {what} to apply {parameters}.");
        draft.Place(role, placement.Releasing(ChangeKind.Restart, next), because);
        draft.Loads.Put(role, next);
        return true;
    }
}
