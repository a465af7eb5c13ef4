using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Applies the <see cref="Brake"/> to a link's plans, before anything in them is executed.</summary>
internal sealed class BrakeCheck(
    SessionContext context,
    Route route,
    Pair<Connection> ends,
    CursorStore cursors,
    PendingPaths pending
)
{
    private const int MaxExamples = 20;
    private const int MinUnrelatedFiles = 10;

    // Fixed when the link opens: a file that lands in an empty mount point must not release the hold.
    private Pair<bool> _looksUnmounted = new(
        LooksUnmounted(context.Options.Rule, Side.Left, ends, cursors.Roots),
        LooksUnmounted(context.Options.Rule, Side.Right, ends, cursors.Roots)
    );
    private Pair<RootChange> _roots = cursors.Roots;

    // The recent losses that a plan was held with. Unlike the window, they do not expire.
    private Pair<Losses> _heldWith = cursors.Losses;
    private int _decisions = route.Decisions;

    /// <summary>Gets the losses that another link has to count if it takes over from this one.</summary>
    public Pair<Losses> Carried { get; private set; }

    /// <summary>Registers or releases the link's hold, and returns whether the plan is held.</summary>
    public async Task<bool> HoldsAsync(List<PlanItem> plan, int generation, CancellationToken cancellationToken)
    {
        if (!context.Options.Brake.Enabled)
            return false;

        foreach (var item in plan.Where(item => item.Loss != Loss.None && context.Holds.IsConfirmed(item.Fingerprint)))
            item.Loss = Loss.None;
        if (context is { IsResident: false, Options: { Rule: SyncRule.Mirror, Brake.UndoSpace: > 0 and var space } })
            await SiteRebuild.ExemptAsync(plan, ends.Right, space, cancellationToken);
        if (plan.Exists(item => item.Loss != Loss.None))
            await Task.WhenAll(
                ends.Left.UpdateStateAsync(cancellationToken),
                ends.Right.UpdateStateAsync(cancellationToken)
            );

        var isUnrelated =
            Sides.Both.Any(side => MayBeUnrelated(side) && !context.Holds.IsConfirmed(ReplacementOf(side)))
            && await RootComparison.AreUnrelatedAsync(ends, cancellationToken);

        if (route.Decisions is var decisions && decisions != _decisions)
            (_decisions, _heldWith) = (decisions, default);
        var isHeld =
            Sides.Both.Any(target => HoldsReplacedRoot(plan, target, isUnrelated, generation))
            || Sides.Both.Any(target => HoldsLosses(plan, target, generation))
            || !context.Holds.TryRelease(route, generation);
        if (!isHeld)
            (_roots, _looksUnmounted, _heldWith) = (default, default, default);

        // Saving a cursor would make a replaced root the known one.
        Carried = _roots == default ? new(Carry(plan, Side.Left), Carry(plan, Side.Right)) : default;
        return isHeld;
    }

    private static bool LooksUnmounted(SyncRule rule, Side side, Pair<Connection> ends, Pair<RootChange> roots)
    {
        // Refilling a destination that somebody deleted is what a one-way sync is for.
        var sends = side == Side.Left || rule == SyncRule.MultiWay;
        return roots[side] == RootChange.OtherMount
            || (
                roots[side] == RootChange.OtherIndex
                && sends
                && ends[side].State.Files == 0
                && ends[side.Other()].State.Files > 0
            );
    }

    // If a rejection is interrupted, the rest of the rejected changes may be too few for any limit.
    private Losses Carry(List<PlanItem> plan, Side side) =>
        plan.Exists(item => item.Veto.HasFlag(Veto.Rejected) && item.Target != side && item.Verdict != Verdict.Skip)
        || (Carried[side] == Losses.OverLimit && (pending.HasTransfers || route.FailureCount > 0))
            ? Losses.OverLimit
            : _heldWith[side];

    private static Losses LossesOf(List<PlanItem> plan, Side target) =>
        plan.Where(item => item.Target == target).Aggregate(default(Losses), (losses, item) => losses.Add(item.Loss));

    // Scripts often create the folders of a one-way sync afresh, on the same disk and path. A mirror judges its source
    // by what it would delete.
    private bool MayBeUnrelated(Side side) =>
        _roots[side] != RootChange.None
        && !cursors.KnowsPeer(side)
        && ends[side].Slot.Rebuilt?.Lineage.SequenceEqual(ends[side].Description.Lineage) != true
        && (context.Options.Rule, side) switch
        {
            (SyncRule.MultiWay, _) => true,
            (SyncRule.Mirror, Side.Left) => false,
            (_, Side.Left) => cursors.HasMoved(side),
            _ => cursors.HasMoved(side) || ends[side].State.Files >= MinUnrelatedFiles,
        };

    private ulong ReplacementOf(Side side) => Digest.Of($"root {ends[side].Info.Replica}");

    private Losses RecentLosses(Side target) =>
        _heldWith[target] != default ? _heldWith[target] : ends[target].Slot.Losses.Read();

    private bool HoldsReplacedRoot(List<PlanItem> plan, Side target, bool isUnrelated, int generation)
    {
        var replaced = target.Other();
        if (_roots[replaced] == RootChange.None || context.Holds.IsConfirmed(ReplacementOf(replaced)))
            return false;

        // A new index has no tombstones, so only a mirror derives deletions from one.
        isUnrelated &= MayBeUnrelated(replaced);
        var lacksFiles =
            context.Options.Rule == SyncRule.Mirror
            && Brake.DistrustsNewSource(context.Options.Brake, LossesOf(plan, target), ends[target].State.Files);
        if (!_looksUnmounted[replaced] && !isUnrelated && !lacksFiles)
            return false;

        // No cursor is saved under this hold, so one confirmation has to cover the plan in both directions.
        var items = plan.FindAll(item => item.Loss != Loss.None);
        var changes = items.Select(item => item.Fingerprint).ToHashSet();
        changes.UnionWith(Sides.Both.Where(side => _roots[side] != RootChange.None).Select(ReplacementOf));
        var hold = Describe(HoldReason.ReplacedRoot, items, target, changes) with
        {
            IsUnrelated = isUnrelated,
            SourceLosses = LossesOf(plan, replaced).Total,
        };
        context.Holds.Hold(route, hold, changes, [], generation);
        return true;
    }

    private bool HoldsLosses(List<PlanItem> plan, Side target, int generation)
    {
        var items = plan.FindAll(item => item.Target == target && item.Loss != Loss.None);
        var (planned, recent) = (LossesOf(items, target), RecentLosses(target));
        var (files, sourceFiles) = (ends[target].State.Files, ends[target.Other()].State.Files);
        if (
            Brake.Check(context.Options.Brake, planned, recent, files, sourceFiles) is null
            && Brake.Continues(context.Holds.RecentRejectionOf(ends[target.Other()].Name), planned)
        )
        {
            // The rest of a rejected change may be too small for any limit.
            recent = Losses.OverLimit;
        }

        if (Brake.Check(context.Options.Brake, planned, recent, files, sourceFiles) is not { } reason)
            return false;

        _heldWith = _heldWith.With(target, recent);
        var changes = items.Select(item => item.Fingerprint).ToHashSet();
        var deletions = items
            .Where(item => (item.MovedFrom ?? item).Verdict == Verdict.Delete || item.Loss == Loss.Reverted)
            .Select(item => item.Fingerprint);
        context.Holds.Hold(route, Describe(reason, items, target, changes), changes, deletions, generation);
        return true;
    }

    private SyncHold Describe(HoldReason reason, List<PlanItem> items, Side target, HashSet<ulong> changes)
    {
        var (planned, recent) = (LossesOf(items, target), RecentLosses(target));
        return new()
        {
            Id = HoldRegistry.IdOf(changes),
            Reason = reason,
            Source = ends[target.Other()].Name,
            Destination = ends[target].Name,
            Deletions = planned.Deleted + planned.Emptied,
            Overwrites = planned.Overwritten,
            Reverted = planned.Reverted,
            EarlierLosses = recent == Losses.OverLimit ? 0 : recent.Total,
            FollowsRejection = recent == Losses.OverLimit,
            Files = ends[target].State.Files,
            Examples =
            [
                .. items
                    .Where(item => item.Loss != Loss.Directory)
                    .Take(MaxExamples)
                    .Select(item => (item.MovedFrom ?? item).Path),
            ],
            Since = context.Options.Time.GetUtcNow(),
        };
    }
}
