using Holdfast.Cluster.Leases;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>
/// A disk may have been changed to <c>fence: lease</c> after its owner lost the store. That owner keeps it mounted
/// while suspended, so the role waits until any suspension is over (leases rule 27).
/// </summary>
internal static class SuspendedDiskRule
{
    /// <summary>Covers the clock rate error over the suspension limit.</summary>
    private static readonly TimeSpan ClockAllowance = TimeSpan.FromSeconds(1);

    /// <summary>Returns true when the role must wait.</summary>
    public static bool TryApply(PlanDraft draft, RoleState role, OwnerFate fate)
    {
        var owner = draft.Judgement[fate.Lease.Node];
        if (fate.EndIsKnown || owner.Lease is not { Value: { RolesRevision: > 0 } lease })
            return false;
        if (role.SpecRevision <= lease.RolesRevision || !role.Spec.Resources.Any(FailsafeRules.IsUnfencedDisk))
            return false;

        var sinceEnd = owner.Standing == LeaseStanding.Ended ? owner.Counted.GetValueOrDefault() : TimeSpan.Zero;
        var left = FailsafeRules.SuspensionLimit + ClockAllowance - sinceEnd;
        if (left <= TimeSpan.Zero)
            return false;

        var reason =
            $"{role.Name} was changed after {owner.Node} was lost, so {owner.Node} may keep its disk mounted "
            + $"for up to {FailsafeRules.SuspensionLimit.TotalSeconds:0} s. The role fails over after that.";
        draft.Wait(role, Because.Of("suspended-disk", reason, fate.Evidence));
        draft.LookAgainIn(left);
        return true;
    }
}
