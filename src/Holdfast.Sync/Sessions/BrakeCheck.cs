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

        if (route.Decisions is var decisions && decisions != _decisions)
            (_decisions, _heldWith) = (decisions, default);
        var isHeld =
            Sides.Both.Any(target => Holds(plan, target, generation)) || !context.Holds.TryRelease(route, generation);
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

    private bool Holds(List<PlanItem> plan, Side target, int generation)
    {
        var (source, destination) = (ends[target.Other()], ends[target]);
        var items = plan.FindAll(item => item.Target == target && item.Loss != Loss.None);
        var planned = items.Aggregate(default(Losses), (losses, item) => losses.Add(item.Loss));

        // A new index has no tombstones, so only a mirror derives deletions from one.
        var replacement = _roots[target.Other()] == RootChange.None ? 0 : Digest.Of($"root {source.Info.Replica}");
        var isSuspect =
            _looksUnmounted[target.Other()]
            || (
                context.Options.Rule == SyncRule.Mirror
                && Brake.DistrustsNewSource(context.Options.Brake, planned, destination.State.Files)
            );
        var recent = _heldWith[target].Total > 0 ? _heldWith[target] : destination.Slot.Losses.Read();
        var reason =
            replacement != 0 && isSuspect && !context.Holds.IsConfirmed(replacement)
                ? HoldReason.ReplacedRoot
                : Brake.Check(context.Options.Brake, planned, recent, destination.State.Files, source.State.Files);
        if (reason is null)
            return false;

        _heldWith = _heldWith.With(target, recent);
        var changes = items.Select(item => item.Fingerprint).ToHashSet();
        if (reason == HoldReason.ReplacedRoot)
            changes.Add(replacement);
        var hold = new SyncHold
        {
            Id = HoldRegistry.IdOf(changes),
            Reason = reason.Value,
            Source = source.Name,
            Destination = destination.Name,
            Deletions = planned.Deleted + planned.Emptied,
            Overwrites = planned.Overwritten,
            EarlierLosses = recent == Losses.OverLimit ? 0 : recent.Total,
            FollowsRejection = recent == Losses.OverLimit,
            Files = destination.State.Files,
            Examples =
            [
                .. items
                    .Where(item => item.Loss != Loss.Directory)
                    .Take(MaxExamples)
                    .Select(item => (item.MovedFrom ?? item).Path),
            ],
            Since = context.Options.Time.GetUtcNow(),
        };
        var deletions = items
            .Where(item => (item.MovedFrom ?? item).Verdict == Verdict.Delete)
            .Select(item => item.Fingerprint);
        context.Holds.Hold(route, hold, changes, deletions, generation);
        return true;
    }
}
