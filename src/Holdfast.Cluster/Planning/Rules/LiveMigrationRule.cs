using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Turns the move of a running guest into a live migration, and ends one that has lost its target.</summary>
internal static class LiveMigrationRule
{
    private static readonly TimeSpan DrainRetryDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    /// <summary>Returns whether the rules that move a role are skipped now.</summary>
    public static bool TryApply(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        if (placement.Migration is { } migration && migration.IsPending())
        {
            if (WhyImpossible(draft, role, migration) is { } why)
            {
                var (failed, because) = MigrationRules.Failure(placement, why);
                draft.Place(role, failed, because);
                draft.Loads.Put(role, owner);
            }

            return true;
        }

        if (!IsBackingOff(draft, role))
            return IsGuestStarting(role);
        if (IsDraining(draft, placement))
        {
            var sentence =
                $"{role.Name} stays on {owner}, which is being drained: its live migration to "
                + $"{placement.Migration!.Target} failed ({placement.Migration.Error}) and is retried every minute. "
                + "To move it with a restart instead, set 'migration: restart'.";
            draft.Wait(role, Because.Of(MigrationRules.FailureRule, sentence));
        }

        return true;
    }

    /// <summary>The placement with which a role begins to move: a live migration if its guest runs, else a release.</summary>
    public static Placement MovingTo(this RoleState role, Contender target, ChangeKind kind) =>
        role.HasLiveGuest()
            ? role.Placement.Value with
            {
                Migration = new(
                    role.Placement.Revision,
                    target.Node,
                    target.Standing.Lease!.Value.Value.Incarnation,
                    kind
                ),
            }
            : role.Placement.Value.Releasing(kind, target.Node);

    public static bool HasLiveGuest(this RoleState role) =>
        VirtualMachineRoles.LiveGuestOf(role.Spec) is { } guest
        && role.Status?.Resources.Any(one => one.Name == guest.Name && one.State == OnlineState.Online) == true;

    /// <summary>Whether a guest may be running without being reported yet, as after a migration. A move would restart it.</summary>
    public static bool IsGuestStarting(RoleState role) =>
        !role.HasResult && VirtualMachineRoles.LiveGuestOf(role.Spec) is not null && !role.HasLiveGuest();

    public static bool IsBackingOff(PlanDraft draft, RoleState role) =>
        role.Placement.Value is { Migration.Stage: MigrationStage.Failed } placement
        && role.HasLiveGuest()
        && draft.IsWithin(
            IsDraining(draft, placement) ? DrainRetryDelay : RetryDelay,
            placement.History.FirstOrDefault()?.At
        );

    /// <summary>Whether the node that holds the guest is only late with a renewal. Any other node would restart it.</summary>
    public static bool AwaitsTarget(PlanDraft draft, RoleState role) =>
        role.Placement.Value.Migration is { Stage: MigrationStage.HandedOver } migration
        && MigrationRules.IsHandedOver(role.Placement.Value)
        && draft.Judgement[migration.Target] is { IsFresh: false } target
        && IsAlive(target, migration);

    private static string? WhyImpossible(PlanDraft draft, RoleState role, LiveMigration migration)
    {
        var target = draft.Judgement[migration.Target];
        if (!IsAlive(target, migration))
            return $"the lease of {target.Node} ended";
        if (VirtualMachineRoles.LiveGuestOf(role.Spec) is null)
            return "the role's configuration changed";

        // One late renewal is no reason to discard a long transfer.
        var why =
            target.Record?.Intent != NodeIntent.Active ? target.WhyNotAvailable
            : !CandidateRanking.IsPossible(role.Spec, target.Node) ? "is no longer a possible owner"
            : draft.Relations.WhyNot(role.Spec, target.Node);
        return why is null ? null : $"{target.Node} {why}";
    }

    private static bool IsAlive(NodeStanding target, LiveMigration migration) =>
        target.Standing == LeaseStanding.Live && target.Lease?.Value.Incarnation == migration.TargetIncarnation;

    private static bool IsDraining(PlanDraft draft, Placement placement) =>
        draft.Judgement[placement.Owner!.Value].Record?.Intent == NodeIntent.Draining;
}
