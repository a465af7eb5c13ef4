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

    /// <summary>No standby can take over, or a limit is lowered. The planner releases the role and assigns it to the same node.</summary>
    RestartPrimary,
}

/// <summary>The one member that may restart now.</summary>
public sealed record RestartTurn(NodeName Node, RestartAction Action);

/// <summary>
/// The order of a rolling restart: the standbys one at a time, then the primary. PostgreSQL requires that order when a
/// limit such as <c>max_connections</c> is raised. A standby asks to restart for a lower limit only after the primary has.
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
            where report is not ({ State: MemberState.Cloning or MemberState.Rewinding } or { IsDelaying: true })
            let isRecorded = record.Synchronous.Any(copy => copy.Node == node)
            orderby isRecorded, node
            select (Node: node, Report: report, IsRecorded: isRecorded)
        ).ToList();

        // A standby that has not come back stops the rollout: the new parameters may be what keeps it down.
        if (!standbys.TrueForAll(one => view.StreamingLag(role, one.Node) is not null))
            return null;

        var staying = standbys.Select(one => one.Node).Where(node => !view.IsLeaving(spec, node)).ToList();
        foreach (var (node, report, isRecorded) in standbys)
        {
            if (report!.PendingRestart.IsEmpty)
                continue;
            var hasReplacement = staying.Exists(other =>
                other != node && view.CouldBeSynchronous(role, other) && view.WhyUnfit(role, other) is null
            );
            var isReplaced = isRecorded && (!spec.Replication!.BlocksWithoutStandby || hasReplacement);
            return new(node, isReplaced ? RestartAction.AwaitReplacement : RestartAction.RestartStandby);
        }

        // A standby that has not loaded the change yet cannot know that it must restart.
        if (
            primary.PendingRestart.IsEmpty
            || standbys.Exists(one => one.Report!.SpecRevision < view.Roles[role].Revision)
        )
            return null;

        var canSwitch = !primary.LowersLimits && staying.Exists(node => view.WhyNoSwitchover(role, node) is null);
        return new(record.Primary.Node, canSwitch ? RestartAction.Switchover : RestartAction.RestartPrimary);
    }
}
