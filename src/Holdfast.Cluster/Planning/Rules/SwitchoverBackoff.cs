using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>A switchover that ended on the same primary was an outage, so it is not repeated at once.</summary>
internal static class SwitchoverBackoff
{
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    public static bool Applies(PlanDraft draft, RoleState role) =>
        role
            is { IsReplicated: true, Placement.Value.History: [var back, { Phase: PlacementPhase.Releasing } left, ..] }
        && (back.Owner, back.Kind) == (left.Owner, left.Kind)
        && left.Kind is not (ChangeKind.ResourceFailure or ChangeKind.Restart)
        && draft.IsWithin(Delay, back.At);
}
