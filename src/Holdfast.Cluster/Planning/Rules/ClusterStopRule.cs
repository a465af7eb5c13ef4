using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Takes the roles of a stopping cluster offline, highest start tier first. Lives for one plan.</summary>
internal sealed class ClusterStopRule(PlanDraft draft)
{
    private readonly bool _isQuorumEnding = ClusterStop.IsQuorumEnding(draft.View, draft.Seen);
    private int? _highestRunningTier;

    public bool IsActive => _isQuorumEnding || draft.Settings.Stopped;

    /// <summary>Returns whether this rule decided about the role.</summary>
    public bool TryApply(RoleState role)
    {
        if (!role.IsWantedOnline || !Covers(role))
            return false;

        var placement = role.Placement.Value;
        if (placement.IsFree)
            return true;
        if (draft.Judgement.FateOfOwner(placement) is { } fate)
        {
            // Fencing is still required: a stop must not forget that the lost owner may be writing.
            var offline = role.Spec with { Desired = DesiredState.Offline };
            LostOwnerRule.Apply(draft, new RoleState(offline, role.SpecRevision, role.Placement, role.Status), fate);
        }
        else if (
            placement.Phase == PlacementPhase.Assigned
            && role.Spec.StartTier >= HighestRunningTier()
            && !AwaitsPrimary(role)
            && !VolumeRule.IsInUse(draft.View, role)
        )
        {
            var reason = _isQuorumEnding ? "a node that the quorum needs is shutting down" : "the cluster is stopped";
            var because = Because.Of("cluster-stop", $"{role.Name} is taken offline: {reason}.");
            draft.Place(role, placement.Releasing(ChangeKind.Stop), because);
        }

        return true;
    }

    // The standbys must be there to receive the primary's shutdown record.
    private bool AwaitsPrimary(RoleState role) =>
        role is { IsInstance: true, Spec.Replication: not null } && draft.View.LiveOwnerOf(role.Name.Role) is not null;

    private bool Covers(RoleState role) => _isQuorumEnding || ClusterStop.Covers(draft.View, role.Name);

    private int HighestRunningTier() =>
        _highestRunningTier ??= draft.Roles.Where(IsWaitedFor).Max(role => (int?)role.Spec.StartTier) ?? int.MinValue;

    // A shared volume waits for its dependents, which may have a lower tier.
    private bool IsWaitedFor(RoleState role) =>
        role is { IsWantedOnline: true, IsOfClient: false, Spec.Volume: null, Placement.Value.IsFree: false }
        && Covers(role)
        && draft.View.WhyFrozen(role.Name) is null
        && draft.Judgement.FateOfOwner(role.Placement.Value) is null;
}
