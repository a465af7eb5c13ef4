using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Prepares batches of plan items for one target: checks that they still hold, and chooses their operations.</summary>
internal sealed class StepBuilder(
    SessionContext context,
    Pair<Connection> ends,
    Side side,
    PendingPaths pending,
    Outcomes outcomes
)
{
    private const int MaxConflictNames = 100;

    private readonly PathComparer _comparer = new(context.Options, ends);
    private readonly LocalContent _content = new(ends[side.Other()], ends[side], group =>
        outcomes.FindLeader(side, group)
    );

    // A first copy has nothing to reuse, and should not hash its files just to learn that.
    private readonly bool _targetHasFiles = ends[side].State.Files > 0;

    /// <summary>Returns the steps to apply. The other items have been reported to the outcomes.</summary>
    public async Task<List<Step>> BuildAsync(List<PlanItem> items, CancellationToken cancellationToken)
    {
        items = items.FindAll(outcomes.TryBegin);
        var origins = items.Select(item => item.MovedFrom).OfType<PlanItem>().ToList();
        var comparisons = await LoadAsync([.. items, .. origins], cancellationToken);

        var steps = new List<Step>();
        foreach (var item in items)
        {
            if (!comparisons.TryGetValue(item, out var comparison))
            {
                outcomes.Retry(item);
                continue;
            }

            var step = new Step(item, comparison.LimitedTo(item.AccessLimit));
            if (
                item.MovedFrom is { } origin
                && comparisons.TryGetValue(origin, out var deletion)
                && Reconciler.HaveSameContent(step.Incoming, deletion.Current) == true
            )
            {
                step.Reuse(OperationKind.Move, deletion.Current);
                step.OriginVersion = deletion.Decision.Version;
            }

            if (!item.KeepsBoth || await PrepareConflictCopyAsync(step, cancellationToken))
                steps.Add(step);
        }

        var writes = steps.Where(step => step.Kind == OperationKind.Write && pending.MayReuse(step.Path));
        foreach (var step in writes.Where(step => step.HasOwnMetadata))
            step.Incoming = step.Incoming with { LinkGroup = 0 };
        await _content.FindLinksAsync(writes, cancellationToken);
        steps.RemoveAll(step =>
            step is { Kind: OperationKind.Write, Incoming.LinkGroup: not 0 } && !outcomes.TryLeadLinkGroup(step)
        );

        // A group's previous leader may have finished since the search.
        await _content.FindLinksAsync(writes, cancellationToken);
        foreach (var step in writes.Where(step => Reconciler.HaveSameContent(step.Incoming, step.Current) == true))
        {
            // Only the hard links differ. A name that left its group gets its own copy.
            if (step.Current.LinkGroup == 0)
                step.Kind = OperationKind.SetMetadata;
            else
                step.Reuse(OperationKind.Copy, step.Current);
        }

        if (_targetHasFiles)
            await _content.FindCopiesAsync(writes, cancellationToken);
        return steps;
    }

    // Returns the items whose entries are still the ones that the plan, and therefore the brake, saw.
    private async Task<Dictionary<PlanItem, Comparison>> LoadAsync(
        List<PlanItem> items,
        CancellationToken cancellationToken
    )
    {
        // An index can lag behind its tree, so a file is deleted only if the other side has just seen it missing.
        var deletions = items.Where(item => item.Verdict == Verdict.Delete).Select(item => item.Path).ToList();
        if (deletions.Count > 0)
            await ends[side.Other()].Endpoint.RefreshAsync(deletions, cancellationToken);

        var candidates = items.ConvertAll(item =>
        {
            var known = new Pair<SyncEntry?>(item.Cached?.Entries.Left, item.Cached?.Entries.Right);
            item.Cached = null;
            return new Candidate(
                item.Path,
                item.Verdict == Verdict.Delete ? known.With(side.Other(), null) : known,
                item.Veto
            );
        });
        return items
            .Zip(await _comparer.CompareAsync(candidates, cancellationToken))
            .Where(pair => IsUnchanged(pair.First, pair.Second))
            .ToDictionary();

        static bool IsUnchanged(PlanItem item, Comparison now) =>
            (now.Sequences, now.Decision.Verdict, now.Decision.Target) == (item.Sequences, item.Verdict, item.Target);
    }

    private async Task<bool> PrepareConflictCopyAsync(Step step, CancellationToken cancellationToken)
    {
        for (
            var attempt = 1;
            attempt <= MaxConflictNames && ConflictName.For(step.Current, attempt) is { } name;
            attempt++
        )
        {
            var occupant = (await ends[side].HashAsync([name], cancellationToken))[0];
            step.ConflictCopy = name;
            if (occupant.Kind is EntryKind.Deleted or EntryKind.Excluded)
                return true;
            if (Reconciler.HaveSameContent(occupant, step.Current) != true)
                continue;

            step.ConflictCopyExists = await RenewAsync(occupant, cancellationToken);
            if (!step.ConflictCopyExists)
                outcomes.Retry(step.Item);
            return step.ConflictCopyExists;
        }

        outcomes.Fail(step.Item, SessionProblems.NoConflictName);
        return false;
    }

    // A user may have renamed the copy back to the original name, here or elsewhere. A new version proves that the copy
    // is still on disk, and lets it survive a deletion that is under way.
    private async Task<bool> RenewAsync(SyncEntry copy, CancellationToken cancellationToken)
    {
        var renewal = new SyncOperation
        {
            Kind = OperationKind.SetMetadata,
            Entry = copy with { Parts = default },
            ExpectedSequence = copy.Sequence,
            IsResolution = true,
        };
        return await ends[side].Endpoint.ApplyAsync([renewal], null, cancellationToken)
            is [{ Outcome: OperationOutcome.Applied }];
    }
}
