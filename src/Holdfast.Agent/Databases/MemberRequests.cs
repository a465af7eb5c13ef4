using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Databases;

namespace Holdfast.Agent.Databases;

/// <summary>Judges an administrator's request about one member, and returns the record that carries it.</summary>
internal static class MemberRequests
{
    /// <exception cref="HoldfastException">Code <c>database.not-found</c>.</exception>
    public static RoleSpec Find(ClusterView view, RoleName name) =>
        view.Roles.GetValueOrDefault(name).Value is { Replication: not null } role
            ? role
            : throw new HoldfastException(
                ErrorKind.NotFound,
                "database.not-found",
                $"There is no replicated database {name}.",
                "'holdfast database status' lists them."
            );

    /// <summary>Discards a standby's copy. Only a running primary makes that copy dispensable.</summary>
    public static (ReplicationRecord Record, string Message) Reinit(
        ClusterView view,
        Observations seen,
        RoleName name,
        NodeName node
    )
    {
        var role = FindMember(view, seen, name, node);
        var record = view.ReplicationOf(name);
        if (record?.Primary.Node == node)
            throw Refuse(
                "is-primary",
                $"{node} is the primary of {name}.",
                $"Move it first: holdfast role move {name}"
            );
        if (record is null || view.PrimaryReportOf(name) is null || !Planner.IsUp(view, seen, record.Primary.Node))
        {
            throw Refuse(
                "no-primary",
                $"Database {name} has no running primary to clone, and {node} may hold its latest commits.",
                $"See 'holdfast role explain {name}'."
            );
        }

        if (view.CurrentReportOf(name, node)?.CopyId is not { } id)
        {
            throw Refuse(
                "no-copy",
                $"{node} reports no copy of {name} to discard.",
                $"A member without one clones by itself; see 'holdfast database status {name}'."
            );
        }

        var blocks =
            role.Replication is { Mode: ReplicationMode.Synchronous, OnStandbyLoss: StandbyLossPolicy.Block }
            && role.PossibleOwners.All(other =>
                other == node || !role.Replication.MayBeSynchronous(other) || view.StreamingLag(name, other) is null
            );
        var timeline = view.ReportOf(name, node)!.Position?.Timeline;
        return (
            record.Discard(new(node, id), timeline > record.Timeline ? timeline : null),
            $"Member {node} of database {name} will discard its data and clone it again."
                + (blocks ? " No other standby is streaming, so writes block until it has caught up." : "")
        );
    }

    public static (ReplicationRecord Record, PromotionLoss Loss) Force(
        ClusterView view,
        Observations seen,
        RoleName name,
        NodeName node
    )
    {
        var role = FindMember(view, seen, name, node);
        var record = PromotionRules.Force(view, name, node);
        if (Planner.WhyUnavailable(view, seen, node) is { } reason)
            throw Refuse("no-copy", $"{node} {reason}.", $"See 'holdfast database status {name}'.");

        var lossless = role.PossibleOwners.Where(member =>
            PromotionRules.FailoverKind(view, seen, name, member) is not (null or PromotionKind.AsynchronousFailover)
        );
        foreach (var safe in lossless)
        {
            throw Refuse(
                "force-unneeded",
                $"{safe} holds every acknowledged commit of {name}, so no promotion needs to be forced.",
                $"If the role stays offline, see 'holdfast role explain {name}'."
            );
        }

        return (record, PromotionRules.Loss(view, name, view.CopyOn(name, node)!));
    }

    public static PromotionPreview Preview(ClusterView view, Observations seen, RoleName name, NodeName node)
    {
        try
        {
            var loss = Force(view, seen, name, node).Loss;
            return new(name.Value, node.Value, true, loss.Bytes, $"Promoting {node} would lose {loss.Description}.");
        }
        catch (HoldfastException refusal) when (refusal.Kind == ErrorKind.Conflict)
        {
            return new(name.Value, node.Value, false, null, $"{refusal.Message} {refusal.Hint}");
        }
    }

    private static RoleSpec FindMember(ClusterView view, Observations seen, RoleName name, NodeName node)
    {
        var role = Find(view, name);
        if (!role.PossibleOwners.Contains(node))
            throw NearestName.NotFound("member", node.Value, role.PossibleOwners.Select(member => member.Value));
        Planner.RequireNoMaintenance(view, name, seen.Wall);
        return role;
    }

    public static HoldfastException Refuse(string code, string message, string hint) =>
        new(ErrorKind.Conflict, $"database.{code}", $"{message} Nothing was changed.", hint);
}
