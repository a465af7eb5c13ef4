using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// A replicated role is planned as the role itself, whose owner is the primary, and one instance <c>role@node</c> for each
/// member, which runs that member's server.
/// </summary>
public static class ReplicatedRoles
{
    /// <summary>The replicated roles, except those being deleted.</summary>
    public static IEnumerable<RoleSpec> Replicated(this ClusterView view) =>
        view.Roles.Values.Select(role => role.Value).Where(role => role is { Replication: not null, Deleting: false });

    public static ReplicationRecord? ReplicationOf(this ClusterView view, RoleName role) =>
        view.Replications.GetValueOrDefault(role.Role).Value;

    /// <summary>A member's last report, from whichever incarnation.</summary>
    public static MemberReport? ReportOf(this ClusterView view, RoleName role, NodeName node) =>
        view.Members.GetValueOrDefault(role.Role.On(node)).Value;

    /// <summary>A member's report, if its instance is running and has written it since it was assigned.</summary>
    public static MemberReport? CurrentReportOf(this ClusterView view, RoleName role, NodeName node)
    {
        var instance = role.Role.On(node);
        if (!view.IsRunning(instance) || !view.Members.TryGetValue(instance, out var report))
            return null;
        var placement = view.Placements[instance];
        return report.Value.Incarnation == placement.Value.OwnerIncarnation && report.Revision >= placement.Revision
            ? report.Value
            : null;
    }

    /// <summary>The copy that a member's running or resumable server reports.</summary>
    public static CopyState? CopyOn(this ClusterView view, RoleName role, NodeName node) =>
        view.CurrentReportOf(role, node)
            is { CopyId: { } id, SystemId: { } system, Position: { } position }
                and ({ State: MemberState.Standby or MemberState.Primary } or { IsResumable: true })
            ? new(new(node, id), system, position)
            : null;

    /// <summary>The report of the role's owner, once that is the primary of the recorded claim.</summary>
    public static MemberReport? PrimaryReportOf(this ClusterView view, RoleName role) =>
        view.ReplicationOf(role) is { } record
        && view.IsRunning(role)
        && view.PlacementOf(role)!.Epoch == record.Epoch
        && view.CurrentReportOf(role, record.Primary.Node) is { State: MemberState.Primary } report
        && report.Position?.Timeline == record.Timeline
            ? report
            : null;

    /// <summary>How far a standby's flushed WAL is behind the running primary; null when it is not streaming.</summary>
    public static long? StreamingLag(this ClusterView view, RoleName role, NodeName node) =>
        view.PrimaryReportOf(role) is { Position: { } position } primary
        && view.CopyOn(role, node)?.SystemId == primary.SystemId
        && primary.Standbys.FirstOrDefault(link => link.Node == node && link.IsStreaming) is { } streaming
            ? Math.Max(0, position.Lsn - streaming.FlushLsn)
            : null;

    /// <summary>Why a node is no streaming standby within the maximum lag, as the end of a sentence.</summary>
    internal static string? WhyNotStreaming(this ClusterView view, RoleName role, NodeName node)
    {
        if (view.StreamingLag(role, node) is not { } lag)
            return view.DescribeMember(role, node);
        if (view.IsDiscarded(role, node))
            return "is about to be cloned again";
        var spec = view.Roles[role].Value.Replication!;
        return lag > spec.MaxLagBytes ? spec.DescribeExcess(lag) : null;
    }

    /// <summary>Why a member cannot be used, as the end of a sentence that starts with its name.</summary>
    internal static string DescribeMember(this ClusterView view, RoleName role, NodeName node) =>
        view.CurrentReportOf(role, node) switch
        {
            null => $"is not running its member of {role}",
            { State: MemberState.Standby or MemberState.Primary } => "is not streaming from the primary",
            { Problem: { } problem } => $"cannot run its database ({problem.TrimEnd('.')})",
            { State: MemberState.Stopped or MemberState.Failed } => "is not running its database",
            var report => $"is still {report.State.ToString().ToLowerInvariant()} its database",
        };

    /// <summary>Whether a member's node is up and its server is expected to run soon.</summary>
    internal static bool IsStarting(this ClusterView view, RoleName role, NodeName node)
    {
        if (view.CurrentReportOf(role, node) is { } report)
            return report
                is { State: MemberState.Starting or MemberState.Initializing }
                    or { State: MemberState.Stopped, CopyId: not null, IsResumable: false };
        return view.IsThere(node)
            && view.Roles[role].Value.PossibleOwners.Contains(node)
            && view.Nodes.GetValueOrDefault(node).Value is { Kind: NodeKind.Member, Intent: NodeIntent.Active }
            && view.PlacementOf(role.On(node))?.Phase != PlacementPhase.Failed;
    }

    /// <summary>Whether a node is drained, evicted or no longer a member of the role.</summary>
    internal static bool IsLeaving(this ClusterView view, RoleSpec role, NodeName node) =>
        !role.PossibleOwners.Contains(node)
        || view.Nodes.GetValueOrDefault(node).Value
            is not { Kind: NodeKind.Member, Intent: NodeIntent.Active or NodeIntent.Paused };

    internal static bool IsDiscarded(this ClusterView view, RoleName role, NodeName node) =>
        view.ReportOf(role, node)?.CopyId is { } id
        && view.ReplicationOf(role)?.Discarded.Contains(new(node, id)) == true;

    internal static IEnumerable<(NodeName Node, MemberReport Report)> ReportsOf(this ClusterView view, RoleName role) =>
        from member in view.Members
        where member.Key.Role == role && member.Key.Node is not null
        select (member.Key.Node!.Value, member.Value.Value);

    internal static Placement? PlacementOf(this ClusterView view, RoleName role) =>
        view.Placements.GetValueOrDefault(role).Value;

    /// <summary>The owner of a role or instance, unless the store says that its lease has ended.</summary>
    internal static NodeName? LiveOwnerOf(this ClusterView view, RoleName role) =>
        view.PlacementOf(role) is { IsFree: false, Owner: { } owner } placement
        && view.Leases.GetValueOrDefault(owner).Value is { State: not LeaseState.Ended } lease
        && lease.Incarnation == placement.OwnerIncarnation
            ? owner
            : null;

    internal static bool IsRunning(this ClusterView view, RoleName role) =>
        view.LiveOwnerOf(role) is not null && view.PlacementOf(role)!.Phase == PlacementPhase.Assigned;
}
