using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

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
        if (WhyMustLeave(draft, role) is { } cause)
        {
            var sentence =
                $"{role.Name} stays on {owner}, which {cause}: its live migration to "
                + $"{placement.Migration!.Target} failed ({placement.Migration.Error}) and is retried every minute. "
                + "To move it with a restart instead, set 'migration: restart'.";
            draft.Wait(role, Because.Of(MigrationRules.FailureRule, sentence));
        }

        return true;
    }

    /// <summary>Takes a guest off a node that can still run it. Returns false if it can only be stopped.</summary>
    public static bool TryEvacuate(PlanDraft draft, RoleState role, NodeName owner, ChangeKind kind, Because because)
    {
        if (TryApply(draft, role, role.Placement.Value, owner))
            return true;
        if (!role.HasLiveGuest() || draft.Candidates(role).FirstOrDefault(one => one.Eligible) is not { } target)
            return false;

        draft.Place(role, role.MovingTo(target, kind), because);
        draft.Loads.Put(role, target.Node);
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
            WhyMustLeave(draft, role) is null ? RetryDelay : DrainRetryDelay,
            placement.History.FirstOrDefault()?.At
        );

    /// <summary>The node that has a guest which was handed over and is still paused.</summary>
    public static NodeName? HolderOf(PlanDraft draft, RoleState role) =>
        role.Placement.Value is { Migration: { } migration } placement
        && MigrationRules.IsHandedOver(placement)
        && IsAlive(draft.Judgement[migration.Target], migration)
            ? migration.Target
            : null;

    /// <summary>What the holder of a paused guest is only late with, if anything. Any other node would restart it.</summary>
    public static string? AwaitedOfHolder(PlanDraft draft, RoleState role) =>
        HolderOf(draft, role) is not { } holder ? null
        : !draft.Judgement[holder].IsFresh ? "renew its lease"
        : draft.View.AwaitsMounts(role.Spec, holder) ? "report its shared volumes as mounted"
        : null;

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
            : draft.Relations.WhyNot(role.Spec, target.Node) ?? draft.View.WhyNotMounted(role.Spec, target.Node);
        return why is null ? null : $"{target.Node} {why}";
    }

    private static bool IsAlive(NodeStanding target, LiveMigration migration) =>
        target.Standing == LeaseStanding.Live && target.Lease?.Value.Incarnation == migration.TargetIncarnation;

    private static string? WhyMustLeave(PlanDraft draft, RoleState role)
    {
        var owner = role.Placement.Value.Owner!.Value;
        return draft.Judgement[owner].Record?.Intent == NodeIntent.Draining
            ? "is being drained"
            : role
                .Spec.SharedVolumes.Where(volume => draft.View.WhyExcluded(volume, owner) is not null)
                .Select(volume => $"must unmount shared volume {volume}")
                .FirstOrDefault();
    }
}
