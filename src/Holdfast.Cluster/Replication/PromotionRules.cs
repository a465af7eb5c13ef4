using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using static Holdfast.Cluster.Replication.PromotionVerdict;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// Which copy may become the primary. The planner asks with a member's report, and the new owner asks again with what
/// its own server shows.
/// </summary>
public static class PromotionRules
{
    // Claims that a stale record has forgotten may have begun timelines on members that cannot be asked.
    private const int ForgottenTimelines = 10;

    /// <summary>Whether a copy may be promoted (replication rules 1, 5, 13 and 14).</summary>
    /// <param name="cause">The <see cref="Placement.Kind"/> with which the role is, or would be, assigned.</param>
    public static PromotionVerdict Judge(ClusterView view, RoleName role, CopyState copy, ChangeKind cause)
    {
        var record = view.ReplicationOf(role);
        if (record is null || IsStale(view, role, record) || IsAhead(record, copy.Copy, copy.SystemId, copy.Position))
        {
            return record?.Forced == copy.Copy && record.ForcedInGeneration == view.Settings?.Generation
                ? Allow(PromotionKind.Forced)
                : Permit(view, role, copy, MemberSurvey.Judge(view, role, copy));
        }

        var verdict = Permit(view, role, copy, ByRecord(view, role, record, copy, cause));
        return verdict.Kind is null or PromotionKind.AsynchronousFailover && record.Forced == copy.Copy
            ? Allow(PromotionKind.Forced)
            : verdict;
    }

    /// <summary>How a member would be promoted without force if the primary were lost now; null if it would not be.</summary>
    public static PromotionKind? FailoverKind(ClusterView view, Observations seen, RoleName role, NodeName node) =>
        Planner.WhyUnavailable(view, seen, node) is null
        && view.CopyOn(role, node) is { } copy
        && Judge(view, role, copy, ChangeKind.NodeLost).Kind is { } kind and not PromotionKind.Forced
            ? kind
            : null;

    /// <summary>
    /// Why a member without a copy may not initialize, adopt or restore the first one, as the end of a sentence that
    /// starts with its name; null when it may.
    /// </summary>
    public static string? WhyNotCreate(ClusterView view, RoleName role, NodeName node) =>
        view.ReplicationOf(role) is not null || view.ExpectedDatabase(role) is not null
            ? "has no copy of the database"
            : view.Roles[role].Value.Replication!.WhyNeverPromoted(node) ?? MemberSurvey.WhyNotCreate(view, role, node);

    /// <summary>Whether the store went back in time since the record was written, so that it proves nothing.</summary>
    public static bool IsStale(ClusterView view, RoleName role, ReplicationRecord record) =>
        WhyStale(view, role, record) is not null;

    /// <summary>Why a record is stale, as the end of a sentence that starts with the role; null if it is not.</summary>
    public static string? WhyStale(ClusterView view, RoleName role, ReplicationRecord record) =>
        record.Epoch.Generation < view.Settings?.Generation
            ? "has a replication record from before the cluster store was restored"
            : view.ReportsOf(role)
                .Where(member => IsAhead(record, member.Node, member.Report))
                .Select(member =>
                    $"has recorded timeline {record.Timeline}, but {member.Node} is on timeline "
                    + $"{member.Report.Position!.Value.Timeline}"
                )
                .FirstOrDefault();

    /// <summary>Whether a member reports a timeline that the record does not account for.</summary>
    public static bool IsAhead(ReplicationRecord record, NodeName node, MemberReport report) =>
        IsAhead(record, report.CopyId is { } id ? new(node, id) : null, report.SystemId, report.Position);

    /// <summary>
    /// The record that the owner must commit before each attempt to promote, on condition that the record and its
    /// placement are unchanged.
    /// </summary>
    public static ReplicationRecord Claim(
        ClusterView view,
        RoleName role,
        CopyState copy,
        PromotionKind kind,
        Epoch epoch,
        DateTimeOffset now
    )
    {
        var record = view.ReplicationOf(role);
        var recorded = record?.Unclaimed.Select(one => one.Timeline).Append(record.Timeline).Max() ?? 0;
        var timeline = Math.Max(LastTimeline(view, role, copy), recorded) + 1;
        if (kind == PromotionKind.Forced && record is not null && IsStale(view, role, record))
            timeline += ForgottenTimelines;

        // The members of earlier roles may return, and must not find their timeline's number in use or unknown.
        var former = record?.HasClaim() == true ? record.Primary : null;
        if (
            former is null
            && view.DeletedDatabaseOf(role)?.Retirement is { } retired
            && (kind == PromotionKind.Forced || retired.SystemId == copy.SystemId)
        )
            timeline = Math.Max(timeline, retired.LastTimeline + 1);

        var kept = kind is PromotionKind.Restart or PromotionKind.Switchover or PromotionKind.Failover ? record : null;
        var lost = kind is PromotionKind.AsynchronousFailover or PromotionKind.Forced
            ? Loss(view, role, copy).Bytes
            : 0;
        var promotion = new Promotion(kind, former?.Node, copy.Copy.Node, now, copy.Position, timeline, lost ?? 0);
        return new()
        {
            SystemId = copy.SystemId,
            Primary = copy.Copy,
            Epoch = epoch,
            Timeline = timeline,
            Synchronous = [.. (kept?.Synchronous ?? []).Where(standby => standby.Node != copy.Copy.Node)],
            FloorLsn = kept?.FloorLsn ?? copy.Position.Lsn,
            Discarded = record?.Discarded.Remove(copy.Copy) ?? [],
            Unclaimed = record?.Unclaimed.RemoveAll(one => one.Copy == copy.Copy) ?? [],
            Promotions = DivergenceRules.Trim([promotion, .. record?.Promotions ?? []]),
            Upgrade = MajorUpgradeRules.Interrupt(record?.Upgrade),
            Replaced = record?.Replaced,
            NeedsBackup = record?.NeedsBackup ?? false,
        };
    }

    /// <summary>What a forced promotion of a copy would lose, as far as the reports tell.</summary>
    public static PromotionLoss Loss(ClusterView view, RoleName role, CopyState copy)
    {
        if (view.ReplicationOf(role) is not { } record || !record.HasClaim())
            return new(null, $"any commits that other members or former members have after {copy.Position}");
        if (IsStale(view, role, record))
            return new(null, $"any commits that other members have after {copy.Position}");
        if (copy.SystemId != record.SystemId)
            return new(null, "the whole database, because this copy belongs to another one");
        if (record.WasPromotedByHand(copy.Copy))
            return new(null, $"everything that {record.Primary.Node} committed after this copy was promoted by hand");
        if (WalHistory.Lag(view, role, record, copy.Position) is not { } lag)
            return new(null, $"an unknown amount of WAL, because it ends at {copy.Position}");

        var primary = record.Primary.Node;
        var later = view.ReportOf(role, primary) is { } report
            ? $"anything that {primary} committed after {report.At.UtcDateTime:u}"
            : $"anything that {primary} committed without reporting it";
        return new(lag, lag == 0 ? later : $"{ByteSize.Describe(lag)} of WAL and {later}");
    }

    /// <summary>
    /// The record that lets a member be promoted despite the loss. Commit it on condition that the record and the
    /// role's placement are unchanged.
    /// </summary>
    /// <exception cref="HoldfastException">Codes <c>database.has-primary</c> and <c>database.no-copy</c>.</exception>
    public static ReplicationRecord Force(ClusterView view, RoleName role, NodeName node)
    {
        if (view.LiveOwnerOf(role) is { } owner)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.has-primary",
                $"{role} is running on {owner}, so no promotion can be forced. Nothing was changed.",
                $"For a switchover without loss: holdfast role move {role}"
            );
        }

        if (view.CopyOn(role, node) is not { } copy)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.no-copy",
                $"{node} has no running copy of {role} to promote. Nothing was changed.",
                $"'holdfast role explain {role}' shows the state of each member.",
                details: new(SuggestedAction.Show($"role:{role}"))
            );
        }

        // Without a record, one that is stale from the start carries the choice and proves nothing else.
        var record = view.ReplicationOf(role)
            ?? new()
            {
                SystemId = copy.SystemId,
                Primary = copy.Copy,
                Epoch = Epoch.None,
                Timeline = LastTimeline(view, role, copy),
            };
        return record with { Forced = copy.Copy, ForcedInGeneration = view.Settings?.Generation ?? 0 };
    }

    // A member that was promoted by force may restart.
    private static PromotionVerdict Permit(ClusterView view, RoleName role, CopyState copy, PromotionVerdict verdict) =>
        verdict.Kind != PromotionKind.Restart
        && view.Roles[role].Value.Replication!.WhyNeverPromoted(copy.Copy.Node) is { } why
            ? Refuse(why)
            : verdict;

    private static PromotionVerdict ByRecord(
        ClusterView view,
        RoleName role,
        ReplicationRecord record,
        CopyState copy,
        ChangeKind cause
    )
    {
        if (copy.SystemId != record.SystemId)
            return Refuse($"has another database (system identifier {copy.SystemId}, expected {record.SystemId})");

        if (record.WasPromotedByHand(copy.Copy))
            return Refuse("was promoted by hand");
        if (record.Discarded.Contains(copy.Copy))
            return Refuse("is about to be cloned again");

        // A resumable member reports where its shutdown record begins, and standbys have replayed to its end.
        if (copy.Copy == record.Primary && copy.Position == record.CleanStop?.Position)
            return Allow(PromotionKind.Restart);
        if (LosslessKind(record, copy) is { } kind)
        {
            var floor = kind == PromotionKind.Restart ? FloorOfPrimary(view, role, record) : record.FloorLsn;
            return copy.Position.Lsn >= floor
                ? Allow(kind)
                : Refuse($"has lost WAL: it ends at {copy.Position}, but had reached {Lsn.Of(floor)}");
        }

        var spec = view.Roles[role].Value.Replication!;
        if (spec.Mode == ReplicationMode.Synchronous)
            return Refuse("is not a recorded synchronous standby, so it may lack acknowledged commits");
        if (record.CleanStop is not null || cause is not (ChangeKind.NodeLost or ChangeKind.ResourceFailure))
            return Refuse($"did not receive the shutdown record of {record.Primary.Node}");
        if (WalHistory.Lag(view, role, record, copy.Position) is not { } lag)
            return Refuse(
                $"is on timeline {copy.Position.Timeline}, which does not lead to timeline {record.Timeline}"
            );
        return lag <= spec.MaxLagBytes ? Allow(PromotionKind.AsynchronousFailover) : Refuse(spec.DescribeExcess(lag));
    }

    private static PromotionKind? LosslessKind(ReplicationRecord record, CopyState copy)
    {
        if (copy.Copy == record.Primary)
            return PromotionKind.Restart;
        if (record.CleanStop is { } stop && stop.Holders.Contains(copy.Copy) && copy.Position.Lsn >= stop.Position.Lsn)
            return PromotionKind.Switchover;
        return record.Synchronous.Contains(copy.Copy) ? PromotionKind.Failover : null;
    }

    // A primary sends only flushed WAL, so it once had whatever a standby replayed on its timeline.
    private static long FloorOfPrimary(ClusterView view, RoleName role, ReplicationRecord record) =>
        view.ReportsOf(role)
            .Where(member => member.Node != record.Primary.Node && member.Report.SystemId == record.SystemId)
            .Where(member => member.Report.Position?.Timeline == record.Timeline)
            .Select(member => member.Report.ReplayLsn ?? 0)
            .Append(record.FloorLsn)
            .Append(record.CleanStop?.Position.Lsn ?? 0)
            .Max();

    private static bool IsAhead(ReplicationRecord record, DataCopy? copy, string? systemId, WalPosition? position) =>
        systemId == record.SystemId
        && position?.Timeline > record.Timeline
        && !record.Unclaimed.Any(one => one.Copy == copy && one.Timeline == position?.Timeline);

    private static int LastTimeline(ClusterView view, RoleName role, CopyState copy) =>
        view.ReportsOf(role)
            .Where(member => member.Report.SystemId == copy.SystemId)
            .Select(member => member.Report.Position?.Timeline ?? 0)
            .Append(copy.Position.Timeline)
            .Max();
}
