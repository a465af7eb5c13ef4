using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>What a node's copy of a database means for its place among the candidates.</summary>
/// <param name="WhyNot">Why the copy rules the node out, as the end of a sentence; null when it does not.</param>
/// <param name="Tier">Lower tiers win, whatever else speaks for a node.</param>
/// <param name="Lag">The WAL that it is known to lack; -1 for the primary.</param>
internal sealed record ReplicaStanding(string? WhyNot, ReplicaTier Tier = default, long Lag = 0, string Note = "")
{
    /// <summary>Judges a node as the target of a move from a running primary.</summary>
    public static ReplicaStanding ForSwitchover(ClusterView view, RoleName role, NodeName node)
    {
        if (view.LiveOwnerOf(role) == node)
            return new(null, Lag: -1, Note: "primary");
        if (view.WhyNotStreaming(role, node) is { } why)
            return new(why);

        var lag = view.StreamingLag(role, node)!.Value;
        var isSynchronous = view.ReplicationOf(role)!.Synchronous.Contains(view.CopyOn(role, node)!.Copy);
        return isSynchronous
            ? new(null, Note: "synchronous standby")
            : new(null, Lag: lag + 1, Note: $"asynchronous standby, {PromotionLoss.Size(lag)} behind");
    }

    /// <summary>Judges a node as the next owner of a role that has none.</summary>
    public static ReplicaStanding ForTakeover(ClusterView view, RoleState role, NodeName node, ChangeKind cause)
    {
        if (view.CurrentReportOf(role.Name, node) is { State: MemberState.Stopped, CopyId: null })
            return new(PromotionRules.WhyNotCreate(view, role.Name, node), Note: "creates the database");
        if (view.CopyOn(role.Name, node) is not { } copy)
            return new(view.DescribeMember(role.Name, node));

        var record = view.ReplicationOf(role.Name);
        var isPrimary = record?.Primary == copy.Copy;
        if (isPrimary && view.ReportOf(role.Name, node)!.State == MemberState.Primary)
            copy = copy with { Position = copy.Position with { Lsn = long.MaxValue } }; // It has written on since.
        var verdict = PromotionRules.Judge(view, role.Name, copy, cause);
        if (verdict.Kind is not { } kind)
            return new(verdict.Refusal);

        var failedOn = cause == ChangeKind.ResourceFailure ? role.Placement.Value.Owner : null;
        if (kind == PromotionKind.AsynchronousFailover && record!.Primary.Node is var former && former != failedOn)
        {
            if (view.IsStarting(role.Name, former))
                return new($"could lose commits that {former}, which is starting, still has");
        }

        var loss = PromotionRules.Loss(view, role.Name, copy);
        var (tier, note) = kind switch
        {
            PromotionKind.Forced => (ReplicaTier.Forced, $"forced, loses {loss.Description}"),
            PromotionKind.AsynchronousFailover => (
                ReplicaTier.Lossy,
                $"asynchronous standby, loses {loss.Description}"
            ),
            PromotionKind.Restart => (ReplicaTier.Lossless, "last primary"),
            PromotionKind.Switchover => (ReplicaTier.Lossless, "has the shutdown record"),
            PromotionKind.Failover => (ReplicaTier.Lossless, "synchronous standby"),
            _ => (ReplicaTier.Lossless, "most advanced copy"),
        };
        return new(null, node == failedOn ? ReplicaTier.JustFailed : tier, isPrimary ? -1 : loss.Bytes ?? 0, note);
    }
}

/// <summary>The classes of candidates for a replicated role, best first.</summary>
internal enum ReplicaTier
{
    Lossless,

    /// <summary>Lossless, on a node that is paused, drained or no longer a possible owner.</summary>
    Leaving,
    Forced,
    Lossy,

    /// <summary>Otherwise a broken asynchronous primary would be retried forever.</summary>
    JustFailed,
}
