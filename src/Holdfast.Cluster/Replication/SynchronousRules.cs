using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Replication;

/// <summary>
/// How a primary keeps its synchronous standbys. The invariant: every recorded standby is named in
/// <c>synchronous_standby_names</c>, and a commit waits for all that are named.
/// </summary>
public static class SynchronousRules
{
    /// <summary>The value of <c>synchronous_standby_names</c> (replication rule 4).</summary>
    public static string Setting(IReadOnlyCollection<NodeName> names) =>
        names.Count == 0 ? "" : $"ANY {names.Count} ({string.Join(", ", names.Order().Select(name => $"\"{name}\""))})";

    /// <summary>The members other than the primary. Read them before sampling the server.</summary>
    public static ImmutableArray<StandbyMember> Standbys(ClusterView view, RoleName role, NodeName primary)
    {
        var spec = view.Roles[role].Value;
        var restarting = RestartRules.Turn(view, role)?.Node;
        return
        [
            .. from node in spec.PossibleOwners.Union(view.ReportsOf(role).Select(member => member.Node))
            let report = view.CurrentReportOf(role, node)
            where node != primary && (report is not null || spec.PossibleOwners.Contains(node))
            let isLeaving = node == restarting || view.IsLeaving(spec, node) || view.IsDiscarded(role, node)
            select new StandbyMember(node, report?.CopyId, isLeaving || view.WhyUnfit(role, node) is not null),
        ];
    }

    /// <summary>The names to set between the claim and the promotion (replication rules 5 and 6).</summary>
    public static ImmutableArray<NodeName> NamesAtPromotion(
        ReplicationSpec spec,
        ReplicationRecord claim,
        IReadOnlyList<StandbyMember> standbys
    )
    {
        if (!claim.Synchronous.IsEmpty || !spec.BlocksWithoutStandby)
            return NamesOf(claim.Synchronous);

        // Any name makes commits wait, so choose the standby that will probably connect first.
        var former = claim.Promotions.FirstOrDefault()?.From;
        var best = standbys
            .Where(one => spec.MayBeSynchronous(one.Node))
            .OrderBy(one => (one.CopyId is null, one.IsLeaving, one.Node == former, one.Node));
        return [best.FirstOrDefault()?.Node ?? claim.Primary.Node];
    }

    /// <summary>Whether clients may see what the primary recovered (replication rule 8).</summary>
    public static bool MayAdmitClients(
        ReplicationRecord record,
        IReadOnlyList<StandbyLink> links,
        long endOfRecovery
    ) => record.Synchronous.All(copy => links.Any(link => link.Node == copy.Node && link.FlushLsn >= endOfRecovery));

    /// <summary>The primary's next step (replication rules 2, 3 and 5).</summary>
    /// <param name="previous">The result of the last call for this server, if any.</param>
    public static SynchronousStep Next(
        ReplicationSpec spec,
        ReplicationRecord record,
        PrimarySample server,
        IReadOnlyList<StandbyMember> standbys,
        SynchronousStep? previous
    )
    {
        var wanted = Choose(spec, record, server, standbys);
        if (wanted.IsEmpty && spec.BlocksWithoutStandby)
        {
            // The last standbys stay recorded: they still hold every acknowledged commit.
            var required = server.Names.Union(NamesOf(record.Synchronous)).ToImmutableArray();
            required = required.IsEmpty ? NamesAtPromotion(spec, record, standbys) : required;
            return AreSame(required, server.Names)
                ? new SynchronousStep.Settled()
                : new SynchronousStep.Widen(required);
        }

        var kept = wanted.Intersect(record.Synchronous).ToImmutableArray();
        var added = wanted.Except(kept).ToImmutableArray();
        var names = NamesOf(wanted);
        if (!kept.IsEmpty && server.Names.Except(names).Any(name => LinkOf(server, name) is null))
            return Commit(record, kept, server); // Unblock commits before waiting for a replacement.
        if (names.Except(server.Names).Any())
            return new SynchronousStep.Widen([.. server.Names.Union(names).Order()]);
        if (!added.IsEmpty && AwaitFlush(server, added, previous) is { } wait)
            return wait;
        return added.IsEmpty && wanted.Length == record.Synchronous.Length && AreSame(names, server.Names)
            ? new SynchronousStep.Settled()
            : Commit(record, wanted, server);
    }

    /// <summary>The standbys that should be synchronous, of those that are connected.</summary>
    internal static ImmutableArray<DataCopy> Choose(
        ReplicationSpec spec,
        ReplicationRecord record,
        PrimarySample server,
        IReadOnlyList<StandbyMember> standbys
    )
    {
        if (spec.Mode == ReplicationMode.Asynchronous)
            return [];

        var connected = (
            from member in standbys
            let link = LinkOf(server, member.Node)
            where member.CopyId is not null && link is not null && spec.MayBeSynchronous(member.Node)
            let copy = new DataCopy(member.Node, member.CopyId!)
            let isRecorded = record.Synchronous.Contains(copy)
            where isRecorded || link.IsStreaming
            let isFit = !member.IsLeaving && (isRecorded || server.FlushLsn - link.FlushLsn <= spec.MaxLagBytes)
            let isNamed = server.Names.Contains(member.Node)
            let isReplaying = link.FlushLsn - link.ReplayLsn > spec.MaxLagBytes
            orderby isRecorded descending, isNamed descending, isReplaying, link.FlushLsn descending, member.Node
            select (Copy: copy, IsFit: isFit)
        ).ToList();
        var chosen = connected.Where(one => one.IsFit).Take(spec.SynchronousStandbys).ToList();
        if (chosen.Count == 0 && spec.BlocksWithoutStandby)
            chosen.AddRange(connected.Take(1));
        return [.. chosen.Select(one => one.Copy).OrderBy(copy => copy.Node)];
    }

    // A commit that did not wait for the new standbys lies before the position sampled once the setting is in effect.
    private static SynchronousStep.Wait? AwaitFlush(
        PrimarySample server,
        ImmutableArray<DataCopy> added,
        SynchronousStep? previous
    )
    {
        var links = added.Select(copy => LinkOf(server, copy.Node)!).ToList();
        if (!links.TrueForAll(link => link.IsSynchronous))
            return new(NamesOf(added), null);

        var names = NamesOf(added);
        var target =
            previous is SynchronousStep.Wait { Lsn: { } lsn } wait && AreSame(wait.Names, names)
                ? lsn
                : server.FlushLsn;
        return links.TrueForAll(link => link.FlushLsn >= target) ? null : new(names, target);
    }

    private static SynchronousStep.Commit Commit(
        ReplicationRecord record,
        ImmutableArray<DataCopy> standbys,
        PrimarySample server
    )
    {
        // A flushed position can lie inside a record that a crash never completes; a replayed one cannot.
        var links = standbys.Select(copy => LinkOf(server, copy.Node)!);
        var replayed = links.Select(link => Math.Min(link.FlushLsn, link.ReplayLsn)).DefaultIfEmpty().Min();
        var next = record with { Synchronous = standbys, FloorLsn = Math.Max(record.FloorLsn, replayed) };
        return new(next, NamesOf(standbys));
    }

    // A standby that has reconnected may be listed twice until its old connection times out.
    private static StandbyLink? LinkOf(PrimarySample server, NodeName node) =>
        server.Links.Where(link => link.Node == node).MaxBy(link => link.FlushLsn);

    private static ImmutableArray<NodeName> NamesOf(ImmutableArray<DataCopy> copies) =>
        [.. copies.Select(copy => copy.Node).Order()];

    private static bool AreSame(ImmutableArray<NodeName> one, ImmutableArray<NodeName> other) =>
        one.Order().SequenceEqual(other.Order());
}
