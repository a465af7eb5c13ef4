using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Replication;

/// <summary>Whether a standby could serve clients as the primary does. Each reason ends a sentence about it.</summary>
public static class MemberFitness
{
    /// <summary>Why a member would be a worse primary than the last one; null if it would not.</summary>
    public static string? WhyUnfit(this ClusterView view, RoleName role, NodeName node) =>
        view.CurrentReportOf(role, node) is { DiskStalled: true } ? "has a disk that completes no writes"
        : view.MissingOnlyOn(role, node).FirstOrDefault() is { } missing ? $"lacks {missing.What}"
        : null;

    /// <summary>What a member lacks although the last primary has it.</summary>
    public static IEnumerable<MissingDependency> MissingOnlyOn(this ClusterView view, RoleName role, NodeName node) =>
        (view.CurrentReportOf(role, node)?.Findings?.Missing ?? []).Except(
            LastPrimaryReport(view, role)?.Findings?.Missing ?? []
        );

    /// <summary>The failover slots of the last primary that a member has not synchronized.</summary>
    public static IEnumerable<string> MissingSlotsOn(this ClusterView view, RoleName role, NodeName node) =>
        (LastPrimaryReport(view, role)?.Slots ?? [])
            .Where(slot => slot.IsFailover)
            .Except(view.CurrentReportOf(role, node)?.Slots ?? [])
            .Select(slot => slot.Name);

    /// <summary>What any change of primary would lose, as sentences.</summary>
    public static IEnumerable<string> LossesOfPromotion(this ClusterView view, RoleName role)
    {
        if (LastPrimaryReport(view, role) is not { } primary)
            yield break;
        if (primary.Findings?.UnloggedTables is [_, ..] tables)
            yield return $"A failover or switchover empties the unlogged tables, such as {string.Join(", ", tables)}.";
        foreach (var slot in primary.Slots.Where(slot => !slot.IsFailover))
        {
            yield return $"The logical slot {slot.Name} will not survive a failover or switchover. Only slots created "
                + "with failover = true on PostgreSQL 17 or later do.";
        }
    }

    /// <summary>How much of the WAL that a standby holds it must replay before it can accept writes.</summary>
    internal static long ReplayBacklog(this ClusterView view, RoleName role, NodeName node) =>
        view.CurrentReportOf(role, node) is { Position: { } end, ReplayLsn: { } replayed }
            ? Math.Max(0, end.Lsn - replayed)
            : 0;

    /// <summary>Why a running primary must not be stopped for this standby; null if it may.</summary>
    internal static string? WhyNoSwitchover(this ClusterView view, RoleName role, NodeName node)
    {
        var spec = view.Roles[role].Value.Replication!;
        if ((spec.WhyNeverPromoted(node) ?? view.WhyNotStreaming(role, node) ?? view.WhyUnfit(role, node)) is { } why)
            return why;

        // Members report their positions independently, so either end may be the first to show a backlog.
        var link = view.PrimaryReportOf(role)?.Standbys.FirstOrDefault(link => link.Node == node);
        var backlog = Math.Max(view.ReplayBacklog(role, node), link?.FlushLsn - link?.ReplayLsn ?? 0);
        if (backlog > spec.MaxLagBytes)
        {
            return $"must still replay {ByteSize.Describe(backlog)} of WAL, more than max-lag "
                + $"({ByteSize.Describe(spec.MaxLagBytes)}); a query there may be blocking replay";
        }

        return view.MissingSlotsOn(role, node).FirstOrDefault() is { } slot
            ? $"has not synchronized the logical slot {slot}; its client must consume changes first, or drop the slot"
            : null;
    }

    /// <summary>Whether a member streams within the maximum lag, and commits may wait for it.</summary>
    internal static bool CouldBeSynchronous(this ClusterView view, RoleName role, NodeName node) =>
        view.Roles[role].Value.Replication!.MayBeSynchronous(node) && view.WhyNotStreaming(role, node) is null;

    private static MemberReport? LastPrimaryReport(ClusterView view, RoleName role) =>
        view.ReplicationOf(role) is { } record ? view.ReportOf(role, record.Primary.Node) : null;
}
