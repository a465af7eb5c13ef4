using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>
/// Keeps a <c>standby-of</c> role on a standby within the maximum lag, or else on the primary. It leaves a standby at
/// once, but goes to another one only after a pause, so that a lag near the limit cannot make it flap.
/// </summary>
internal static class StandbyOfRule
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether the role is of this kind, which also exempts it from failback.</summary>
    public static bool TryApply(PlanDraft draft, RoleState role, Placement placement, NodeName owner)
    {
        if (role.Spec.StandbyOf is not { } database)
            return false;

        Follow(draft, role, placement, owner, database);
        return true;
    }

    private static void Follow(PlanDraft draft, RoleState role, Placement placement, NodeName owner, RoleName database)
    {
        var view = draft.View;
        var here = ReplicaStanding.ForReading(view, database, owner);
        if (here is { WhyNot: null, Tier: ReplicaTier.Lossless } || view.PrimaryReportOf(database) is null)
            return;

        var isPausing = draft.IsWithin(Pause, placement.History.FirstOrDefault()?.At);
        var others = draft.Candidates(role).Where(one => one.Eligible && one.Node != owner).ToList();
        if (here.WhyNot is null)
        {
            var limit = view.Roles[database].Value.Replication!.MaxLagBytes / 2;
            var standby = others.Find(one =>
                one is { Standing.IsWell: true, Failures: 0 } && one.Replica!.Lag <= limit
            );
            if (standby is not null && !isPausing && placement.Kind != ChangeKind.PlannedMove)
                Move(draft, role, standby, $"{standby.Node} is a standby of {database} that has caught up");
            return;
        }

        var promoted = view.ReplicationOf(database)!.Promotions.FirstOrDefault()?.At;
        if (view.CopyOn(database, owner) is not null && draft.IsWithin(ReconnectTime, promoted))
            return;

        var primary = isPausing ? others.Find(one => one.Replica!.Tier == ReplicaTier.Primary) : null;
        if ((primary ?? others.FirstOrDefault()) is { } next)
            Move(draft, role, next, $"{owner} {here.WhyNot}");
        else
            draft.Wait(
                role,
                Because.Of(
                    "standby-of",
                    $"{role.Name} stays on {owner}, which {here.WhyNot}: no other node is eligible."
                )
            );
    }

    private static void Move(PlanDraft draft, RoleState role, Contender to, string why)
    {
        var because = Because.Of("standby-of", $"{role.Name} moves to {to.Node} because {why}.", $"{to}");
        draft.Place(role, role.MovingTo(to, ChangeKind.Affinity), because);
        draft.Loads.Put(role, to.Node);
    }
}
