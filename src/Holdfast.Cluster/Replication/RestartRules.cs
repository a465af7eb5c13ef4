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

    /// <summary>No standby can take over, so the planner releases the role and assigns it to the same node.</summary>
    RestartPrimary,
}

/// <summary>The one member that may restart now.</summary>
public sealed record RestartTurn(NodeName Node, RestartAction Action);

/// <summary>
/// The order of a rolling restart: the standbys one at a time, then the primary. PostgreSQL requires that order when a
/// limit such as <c>max_connections</c> is raised.
/// </summary>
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
            if (report!.PendingRestart.IsEmpty)
                continue;
            var isReplaced =
                isRecorded && (!spec.Replication!.BlocksWithoutStandby || fit.Exists(one => one.Node != node));
            return new(node, isReplaced ? RestartAction.AwaitReplacement : RestartAction.RestartStandby);
        }

        // A standby that has not loaded the change yet cannot know that it must restart.
        if (
            primary.PendingRestart.IsEmpty
            || standbys.Exists(one => one.Report!.SpecRevision < view.Roles[role].Revision)
        )
            return null;

        return new(record.Primary.Node, fit.Count > 0 ? RestartAction.Switchover : RestartAction.RestartPrimary);
    }
}
