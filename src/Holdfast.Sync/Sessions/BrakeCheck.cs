using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Applies the <see cref="Brake"/> to a link's plans, before anything in them is executed.</summary>
internal sealed class BrakeCheck(SessionContext context, Route route, Pair<Connection> ends, Pair<RootChange> roots)
{
    private const int MaxExamples = 20;

    // Fixed when the link opens: a file that lands in an empty mount point must not release the hold.
    private Pair<bool> _looksUnmounted = new(
        LooksUnmounted(context.Options.Rule, Side.Left, ends, roots),
        LooksUnmounted(context.Options.Rule, Side.Right, ends, roots)
    );
    private Pair<RootChange> _roots = roots;

    /// <summary>Registers or releases the link's hold, and returns whether the plan is held.</summary>
    public async Task<bool> HoldsAsync(List<PlanItem> plan, int generation, CancellationToken cancellationToken)
    {
        if (!context.Options.Brake.Enabled)
            return false;

        foreach (var item in plan.Where(item => item.Loss != Loss.None && context.Holds.IsConfirmed(item.Fingerprint)))
            item.Loss = Loss.None;
        if (plan.Exists(item => item.Loss != Loss.None))
            await Task.WhenAll(
                ends.Left.UpdateStateAsync(cancellationToken),
                ends.Right.UpdateStateAsync(cancellationToken)
            );

        if (Sides.Both.Any(target => Holds(plan, target, generation)))
            return true;

        (_roots, _looksUnmounted) = (default, default);
        context.Holds.Release(route);
        return false;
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

    private bool Holds(List<PlanItem> plan, Side target, int generation)
    {
        var (source, destination) = (ends[target.Other()], ends[target]);
        var items = plan.FindAll(item => item.Target == target && item.Loss != Loss.None);
        var planned = items.Aggregate(default(Losses), (losses, item) => losses.Add(item.Loss));

        // A new index has no tombstones, so only a mirror derives deletions from one.
        var replacement = _roots[target.Other()] == RootChange.None ? 0 : Digest.Of($"root {source.Info.Replica}");
        var isSuspect =
            _looksUnmounted[target.Other()] || (context.Options.Rule == SyncRule.Mirror && planned.Deleted > 0);
        var recent = destination.Slot.Losses.Read(mayExpire: context.Holds.HoldOf(route) is null);
        var reason =
            replacement != 0 && isSuspect && !context.Holds.IsConfirmed(replacement)
                ? HoldReason.ReplacedRoot
                : Brake.Check(context.Options.Brake, planned, recent, destination.State.Files, source.State.Files);
        if (reason is null)
            return false;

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
            Files = destination.State.Files,
            Examples =
            [
                .. items.Where(item => item.Loss != Loss.Directory).Take(MaxExamples).Select(item => item.Path),
            ],
            Since = context.Options.Time.GetUtcNow(),
        };
        context.Holds.Hold(route, hold, changes, generation);
        return true;
    }
}
