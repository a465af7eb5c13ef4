using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Replication;

/// <summary>What happens to the member whose turn it is to restart.</summary>
public enum RestartAction
{
    /// <summary>The primary first replaces it as a synchronous standby.</summary>
    AwaitReplacement,

    /// <summary>It restarts its own server.</summary>
    RestartStandby,

    /// <summary>The planner moves the role, which restarts the former primary.</summary>
    Switchover,

    /// <summary>The planner takes the role offline and assigns it to the same node again.</summary>
    RestartPrimary,
}

/// <summary>The one member that may restart now.</summary>
public sealed record RestartTurn(NodeName Node, RestartAction Action);

/// <summary>The order of a rolling restart: the standbys one at a time, then the primary.</summary>
public static class RestartRules
{
    /// <summary>Whose turn it is; null when nothing is pending or the role is not steady enough.</summary>
    public static RestartTurn? Turn(ClusterView view, RoleName role)
    {
        if (view.ReplicationOf(role) is not { } record || view.PrimaryReportOf(role) is not { } primary)
            return null;

        var spec = view.Roles[role].Value;
        var standbys = (
            from node in spec.PossibleOwners
            where node != record.Primary.Node && view.LiveOwnerOf(role.On(node)) is not null
            let report = view.CurrentReportOf(role, node)
            where report?.State is not (MemberState.Cloning or MemberState.Rewinding)
            let isRecorded = record.Synchronous.Any(copy => copy.Node == node)
            orderby isRecorded, node
            select (Node: node, Report: report, IsRecorded: isRecorded)
        ).ToList();

        // A standby that has not come back stops the rollout: the new parameters may be what keeps it down.
        if (!standbys.TrueForAll(one => view.StreamingLag(role, one.Node) is not null))
            return null;

        var fit = standbys.FindAll(one =>
            view.WhyNotStreaming(role, one.Node) is null && !view.IsLeaving(spec, one.Node)
        );
        foreach (var (node, report, isRecorded) in standbys)
        {
            if (!report!.PendingRestart.Except(report.PendingDecrease).Any())
                continue;
            var isReplaced =
                isRecorded && (!spec.Replication!.BlocksWithoutStandby || fit.Exists(one => one.Node != node));
            return new(node, isReplaced ? RestartAction.AwaitReplacement : RestartAction.RestartStandby);
        }

        if (primary.PendingRestart.IsEmpty)
            return null;

        // A switchover would keep a limit high: the new primary runs with the old value.
        var canMove = primary.PendingDecrease.IsEmpty && fit.Count > 0;
        return new(record.Primary.Node, canMove ? RestartAction.Switchover : RestartAction.RestartPrimary);
    }
}
