using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>
/// Orders a shared volume's attachment, its mounts and the roles that depend on it. They start in this order and stop
/// in reverse. A move of the attachment concerns neither of the others.
/// </summary>
internal static class VolumeRule
{
    private const string Rule = "shared-volume";

    /// <summary>How long a first start waits for the mounts of better nodes.</summary>
    private static readonly TimeSpan MountPatience = TimeSpan.FromSeconds(10);

    /// <summary>Whether an attachment or a mount must not stop yet, because something still uses it.</summary>
    public static bool IsInUse(ClusterView view, RoleState role) =>
        role.Spec.Volume is not null && HasUsers(view, role);

    /// <summary>Holds back a mount or a dependent role until its volumes can serve it.</summary>
    public static bool TryDelayStart(
        PlanDraft draft,
        RoleState role,
        Contender? chosen,
        ImmutableArray<Contender> ranked,
        ChangeKind kind
    )
    {
        if (role is { IsInstance: true, Spec.Volume: not null })
            return !IsOnline(draft, role.Name.Role);

        // A guest that was handed over has its disks open, and waits for a moving attachment like any running program.
        if (chosen is not null && chosen.Node == LiveMigrationRule.HolderOf(draft, role))
            return false;

        foreach (var volume in role.Spec.SharedVolumes)
        {
            // Otherwise the node that mounts it first would get every role, whatever their preferred owners.
            var why =
                !IsOnline(draft, volume) ? "is not online"
                : kind == ChangeKind.FirstStart && IsBeingMounted(draft, role, volume, ranked) ? "is being mounted"
                : null;
            if (why is null)
                continue;
            var rule = IsOnItsWay(draft, volume) ? VolumeRoles.StartingRule : Rule;
            draft.Wait(role, Because.Of(rule, $"{role.Name} waits for shared volume {volume}, which {why}."));
            return true;
        }

        return false;
    }

    /// <summary>Takes a role off a node that has lost one of its volumes, or must give it up.</summary>
    public static bool TryLeave(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        foreach (var volume in role.Spec.SharedVolumes)
        {
            var why = draft.View.WhyExcluded(volume, owner)
                ?? (draft.View.IsMountLost(volume, owner) ? "is not mounted there" : null);
            if (why is null)
                continue;
            var because = Because.Of(Rule, $"{role.Name} leaves {owner} because shared volume {volume} {why}.");
            if (
                CanStayForNow(draft.View, role.Spec, owner)
                && LiveMigrationRule.TryEvacuate(draft, role, owner, ChangeKind.SharedVolume, because)
            )
                return true;
            draft.Place(role, placement.Releasing(ChangeKind.SharedVolume), because);
            draft.Loads.Remove(role);
            return true;
        }

        return false;
    }

    // In maintenance mode a mount works until its dependents have left.
    private static bool CanStayForNow(ClusterView view, RoleSpec role, NodeName owner) =>
        role.SharedVolumes.All(volume => view.WhyStopped(volume) is null && !view.IsMountLost(volume, owner));

    private static bool IsOnline(PlanDraft draft, RoleName volume) =>
        HasOwner(draft, volume) && draft.View.IsServing(volume);

    // The view does not show a lease that this plan ends.
    private static bool HasOwner(PlanDraft draft, RoleName volume) =>
        draft.View.IsRunning(volume) && draft.Judgement.FateOfOwner(draft.View.PlacementOf(volume)!) is null;

    private static bool IsOnItsWay(PlanDraft draft, RoleName volume) =>
        HasOwner(draft, volume)
        && draft.View.Roles.GetValueOrDefault(volume).Value?.Resources.All(one => one.Desired == DesiredState.Online)
            == true;

    private static bool HasUsers(ClusterView view, RoleState role) =>
        role.Name.Node is { } node
            ? view.RunningDependentsOf(role.Name.Role).Any(dependent => dependent.Owner == node)
            : view.RunningMountsOf(role.Name).Any();

    private static bool IsBeingMounted(
        PlanDraft draft,
        RoleState role,
        RoleName volume,
        ImmutableArray<Contender> ranked
    ) =>
        ranked.Any(contender =>
            volume.On(contender.Node) is var mount
            && CandidateRanking.IsPossible(role.Spec, contender.Node)
            && draft.View.IsRunning(mount)
            && !draft.View.IsServing(mount)
            && draft.IsWithin(MountPatience, draft.View.PlacementOf(mount)!.History.FirstOrDefault()?.At)
        );
}
