using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Makes the local standby the primary of one term: catch up, verify, claim, set the standbys, promote.</summary>
internal sealed class Promoter(LocalMember member, PrimaryTerm term, MemberServices services)
{
    private const string Tag = "primary";
    private static readonly TimeSpan ReportLimit = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(1);

    private long? _begun;
    private ReplicationRecord? _sent;
    private PromotionLoss? _loss;

    /// <summary>
    /// The standby that has the most WAL beyond a copy's end. After the promotion it would need a rewind, and writes
    /// might have to wait for that.
    /// </summary>
    public static NodeName? FindStandbyAhead(MemberView view, CopyState own) =>
        view
            .Others.Select(node => view.Cluster.CopyOn(view.Role, node))
            .OfType<CopyState>()
            .Where(other => other.SystemId == own.SystemId && other.Position.Timeline == view.Record?.Timeline)
            .Where(other => other.Position.Timeline == own.Position.Timeline && other.Position.Lsn > own.Position.Lsn)
            .MaxBy(other => other.Position.Lsn)
            ?.Copy.Node;

    /// <summary>Takes the next step. Returns whether the keeper should continue at once.</summary>
    public async Task<bool> AdvanceAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (IsClaimed(view))
        {
            await PromoteAsync(view, view.Record!, cancellationToken);
            return true;
        }

        if (!member.IsAtEndOfWal)
        {
            term.ReportWaiting("PostgreSQL is replaying its WAL");
            if (member.IsDelaying)
                await member.FollowAsync(view, view.Upstream, cancellationToken); // The owner has no delay.
            return false;
        }

        if (!view.Owns(term.Epoch) || view.Placement.Value.Phase != PlacementPhase.Assigned)
            return false;

        var copy = new CopyState(member.Copy!, member.Sample!.SystemId, member.Sample.Position);
        var verdict = PromotionRules.Judge(view.Cluster, view.Role, copy, view.Placement.Value.Kind);
        if (verdict.Kind is not { } kind)
        {
            term.Fail($"it cannot be promoted, because {view.Node} {verdict.Refusal}");
            return false;
        }

        if (kind is PromotionKind.Failover or PromotionKind.AsynchronousFailover)
        {
            if (await CatchUpAsync(view, copy, cancellationToken))
                return false;
        }

        var claim = PromotionRules.Claim(
            view.Cluster,
            view.Role,
            copy,
            kind,
            term.Epoch,
            term.Context.Time.GetUtcNow()
        );
        if (member.Directory!.NewestTimeline + 1 is var unused && unused > claim.Timeline)
        {
            var promotions = claim.Promotions.SetItem(0, claim.Promotions[0] with { Timeline = unused });
            claim = claim with { Timeline = unused, Promotions = promotions };
        }

        // The end of a standby's WAL can lie inside a record, which the promotion discards.
        if (claim.FloorLsn == copy.Position.Lsn && member.Sample.ReplayLsn is { } replayed)
            claim = claim with { FloorLsn = Math.Min(claim.FloorLsn, replayed) };

        _loss = kind is PromotionKind.AsynchronousFailover or PromotionKind.Forced
            ? PromotionRules.Loss(view.Cluster, view.Role, copy)
            : null;

        // Whatever the answer is, the record itself tells the next pass whether the claim was committed.
        _sent = claim;
        return await services.TryWriteAsync(view, term.Epoch, claim, cancellationToken);
    }

    /// <summary>Claims the role for the stopped last primary, and starts it on its timeline (replication rule 15).</summary>
    public async Task<bool> ResumeAsync(MemberView view, WalPosition shutdown, CancellationToken cancellationToken)
    {
        var claim = ResumeRules.Claim(view.Record!, term.Epoch);
        if (
            view.Placement.Value?.Phase != PlacementPhase.Assigned
            || !await services.TryWriteAsync(view, term.Epoch, claim, cancellationToken)
        )
            return false;

        term.MayBeWritable = true;
        await member.ResumeAsync(view, shutdown, NamesAt(view, claim), term.Context, Tag, cancellationToken);
        member.AddEvent(
            "database.resumed",
            $"{view.Node} is the primary of {view.Role} again, from its clean stop at {shutdown}."
        );
        return true;
    }

    private static ImmutableArray<NodeName> NamesAt(MemberView view, ReplicationRecord claim) =>
        SynchronousRules.NamesAtPromotion(
            view.Replication,
            claim,
            SynchronousRules.Standbys(view.Cluster, view.Role, view.Node)
        );

    private string Describe(MemberView view, Promotion promotion, PromotionLoss? loss)
    {
        var why = promotion.Kind switch
        {
            PromotionKind.Initial => "as its first primary",
            PromotionKind.Restart => "again",
            PromotionKind.Switchover => $"by switchover from {promotion.From}",
            PromotionKind.Failover => $"by failover from {promotion.From}, with every acknowledged commit",
            PromotionKind.AsynchronousFailover => $"by asynchronous failover from {promotion.From}",
            PromotionKind.Forced => "by a forced promotion",
            _ => "because no member has more WAL",
        };
        var lost = loss is null ? "" : $" This loses {loss.Description}.";
        if (member.Findings?.UnloggedTables is [var table, ..])
            lost += $" Unlogged tables, such as {table}, are now empty.";
        return $"{view.Node} became the primary of {view.Role} {why}. Timeline {promotion.Timeline} begins at "
            + $"{Lsn.Of(promotion.Fork.Lsn)}.{lost}";
    }

    /// <summary>Whether the record holds this term's claim, or the one that the previous agent was carrying out.</summary>
    private bool IsClaimed(MemberView view) =>
        view.IsClaimedBy(member.Copy)
        && view.Record!.Epoch == term.Epoch
        && (
            view.Record.Timeline == _sent?.Timeline
            || (term.IsAdopted && !member.IsOwnStart && view.Record.Timeline > member.Sample!.Position.Timeline)
        );

    /// <summary>Streams briefly from a standby that is ahead. Returns whether to wait; safety does not depend on it.</summary>
    private async Task<bool> CatchUpAsync(MemberView view, CopyState copy, CancellationToken cancellationToken)
    {
        var waited = term.Context.Time.GetElapsedTime(_begun ??= term.Context.Time.GetTimestamp());
        if (waited < CatchUpLimit && FindStandbyAhead(view, copy) is { } ahead)
        {
            await member.FollowAsync(view, view.UpstreamOn(ahead), cancellationToken);
            return true;
        }

        // Standbys report their final position when they see the new placement.
        return waited < ReportLimit
            && view.Others.Any(node =>
                view.Cluster.CopyOn(view.Role, node) is not null
                && view.Cluster.Members[view.Role.On(node)].Revision < view.Placement.Revision
            );
    }

    private async Task PromoteAsync(MemberView view, ReplicationRecord claim, CancellationToken cancellationToken)
    {
        term.ReportWaiting($"promoting to timeline {claim.Timeline}");
        member.AdmitsClients = claim.Synchronous.IsEmpty; // Replication rule 8.
        await member.LeadAsync(view, NamesAt(view, claim), cancellationToken); // Replication rule 6.

        term.MayBeWritable = true;
        await member.Server.PromoteAsync(
            term.Context.Unit,
            term.Context.Warrant,
            Tag,
            claim.Timeline,
            cancellationToken
        );
        member.AddEvent("database.promoted", Describe(view, claim.Promotions[0], _loss));
    }
}
