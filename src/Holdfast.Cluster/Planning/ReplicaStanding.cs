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
    /// <summary>Gets the WAL that it must replay first, if that is much; -1 if it can go on without recovery.</summary>
    public long Backlog { get; init; }

    /// <summary>Judges a node as the target of a move from a running primary.</summary>
    public static ReplicaStanding ForSwitchover(ClusterView view, RoleName role, NodeName node)
    {
        if (view.LiveOwnerOf(role) == node)
            return new(null, Lag: -1, Note: "primary");
        if (view.WhyNoSwitchover(role, node) is { } why)
            return new(why);

        var lag = view.StreamingLag(role, node)!.Value;
        var limit = view.Roles[role].Value.Replication!.Mode == ReplicationMode.Synchronous ? " (switchover only)" : "";
        var isSynchronous = view.ReplicationOf(role)!.Synchronous.Contains(view.CopyOn(role, node)!.Copy);
        return isSynchronous
            ? new(null, Note: "synchronous standby")
            : new(null, Lag: lag + 1, Note: $"asynchronous standby{limit}, {ByteSize.Describe(lag)} behind");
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
        var assumed = IsOutdated(view, role, copy)
            ? copy with
            {
                Position = copy.Position with { Lsn = long.MaxValue },
            }
            : copy;
        var verdict = PromotionRules.Judge(view, role.Name, assumed, cause);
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
        if (tier != ReplicaTier.Forced && view.WhyUnfit(role.Name, node) is { } unfit)
        {
            if (tier == ReplicaTier.Lossy)
                return new(unfit);
            (tier, note) = (ReplicaTier.Unfit, $"{note}, {unfit}");
        }

        var backlog = view.ReplayBacklog(role.Name, node);
        if (backlog > role.Spec.Replication!.MaxLagBytes)
            note += $", {ByteSize.Describe(backlog)} to replay";
        else
            backlog = cause == ChangeKind.FirstStart && view.ReportOf(role.Name, node)!.IsResumable ? -1 : 0;
        return new(null, node == failedOn ? ReplicaTier.JustFailed : tier, isPrimary ? -1 : loss.Bytes ?? 0, note)
        {
            Backlog = backlog,
        };
    }

    /// <summary>Judges a node as the owner of a role that is <c>standby-of</c> a database.</summary>
    public static ReplicaStanding ForReading(ClusterView view, RoleName database, NodeName node)
    {
        if (view.Roles.GetValueOrDefault(database).Value?.Replication is not { } spec)
            return new($"has no standby of {database}, which is not a replicated database");
        if (view.PrimaryReportOf(database) is not { } primary)
            return new($"is not eligible until {database} has a primary");
        if (view.LiveOwnerOf(database) == node)
            return new(null, ReplicaTier.Primary, Note: $"primary of {database}");
        if (spec.Delayed.Contains(node))
            return new("is a delayed standby");
        if (view.MissingOnlyOn(database, node).FirstOrDefault() is { } missing)
            return new($"lacks {missing.What}");
        if (view.StreamingLag(database, node) is null)
            return new(view.DescribeMember(database, node));

        // Readers see only what has been replayed.
        var lag = Math.Max(
            0,
            primary.Position!.Value.Lsn - primary.Standbys.First(link => link.Node == node).ReplayLsn
        );
        return lag > spec.MaxLagBytes
            ? new(spec.DescribeExcess(lag))
            : new(null, Lag: lag, Note: $"standby of {database}");
    }

    /// <summary>
    /// Whether a recorded copy has probably received more than it last reported. The new owner checks the real position,
    /// so the reported one counts only once the member has restarted or the role has failed there.
    /// </summary>
    private static bool IsOutdated(ClusterView view, RoleState role, CopyState copy)
    {
        var node = copy.Copy.Node;
        if (
            !view.Replications.TryGetValue(role.Name, out var record)
            || !record.Value.LosslessCopies.Contains(copy.Copy)
        )
            return false;
        if (view.ReportOf(role.Name, node)!.State == MemberState.Primary)
            return true;
        return !PromotionRules.IsStale(view, role.Name, record.Value)
            && view.Placements[role.Name.On(node)].Revision <= record.Revision
            && FailureBudget.On(role.Placement.Value.Failures, node) == 0;
    }
}
