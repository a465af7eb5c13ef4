using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>Records how each plan item of a link ends: applied, left to the next pass, or failed.</summary>
internal sealed class Outcomes(SessionContext context, Route route, PendingPaths pending) : IDisposable
{
    private const int MaxLeaders = 10_000;

    private readonly Lock _gate = new();
    private readonly Pair<PriorityQueue<long, long>> _echoes = new(new(), new());
    private readonly HashSet<(Side Target, long Group)> _linkGroups = [];
    private readonly Dictionary<(Side Target, long Group), SyncPath> _leaders = [];

    // Directories that do not exist or lack their permissions yet, with the cause if it was a failure.
    private readonly Dictionary<SyncPath, SyncProblem?> _unreadyDirectories = [];

    // Directories that stay because of one beneath them, which has been reported.
    private readonly HashSet<SyncPath> _keptParents = [];
    private long _applied;

    /// <summary>Gets the number of operations that have been applied.</summary>
    public long Applied => Volatile.Read(ref _applied);

    public void BeginPass()
    {
        lock (_gate)
        {
            _unreadyDirectories.Clear();
            _keptParents.Clear();
        }
    }

    /// <summary>Advances a position over the journal entries that this link's own operations made.</summary>
    public Pair<long> SkipEchoes(Pair<long> position)
    {
        lock (_gate)
        {
            foreach (var side in Sides.Both)
            {
                while (_echoes[side].TryPeek(out var sequence, out _) && sequence <= position[side] + 1)
                    position = position.With(side, Math.Max(position[side], _echoes[side].Dequeue()));
            }

            return position;
        }
    }

    /// <summary>Whether the item can be attempted now. If not, it has ended.</summary>
    public bool TryBegin(PlanItem item)
    {
        if (item.Verdict == Verdict.Skip)
        {
            context.Log.Record(item.ToAction(route.Slots[item.Target].Name)!);
            pending.Settle(item.Path);
            End(item);
            return false;
        }

        if (item is { Verdict: Verdict.Put, Kind: EntryKind.File } && pending.LeaveIfSentTooOften(item.Path))
        {
            EndUnapplied(item, null);
            return false;
        }

        if (EndIfParentIsUnready(item))
            return false;
        if (!context.IsMesh || route.Slots[item.Target].Claims.TryAdd(item.Path, this))
            return true;
        Defer(item);
        return false;
    }

    /// <summary>Lets one name of a hard-linked file travel. The others end here, and link to it in a later pass.</summary>
    public bool TryLeadLinkGroup(Step step)
    {
        lock (_gate)
            step.LeadsLinkGroup = _linkGroups.Add((step.Item.Target, step.Incoming.LinkGroup));
        if (!step.LeadsLinkGroup)
            Defer(step.Item);
        return step.LeadsLinkGroup;
    }

    /// <summary>Returns the name under which a hard-linked file has recently arrived, if any.</summary>
    public SyncPath? FindLeader(Side target, long group)
    {
        lock (_gate)
            return _leaders.TryGetValue((target, group), out var path) ? path : null;
    }

    public void Retry(PlanItem item)
    {
        pending.Retry(item.Path, item.Target.Other());
        EndUnapplied(item, null);
    }

    public void Fail(PlanItem item, SyncProblem problem, Side? side = null)
    {
        pending.Fail(item.Path, side ?? item.Target, problem);
        EndUnapplied(item, problem);
    }

    public void Complete(Step step, OperationResult result)
    {
        var item = step.Item;
        switch (result.Outcome)
        {
            case OperationOutcome.Applied:
                Succeed(step, result);
                break;
            case OperationOutcome.Stale:
                if (result.Problem is { } warning)
                    context.Log.Warn(route.Slots[item.Target].Name, item.Path, warning);
                if (!EndIfParentIsUnready(item))
                    Retry(item);
                break;

            // The next pass sees what appeared in the directory, or tries another way to get the content.
            case OperationOutcome.NotEmpty when pending.Attempts(item.Path) == 0:
            case OperationOutcome.Failed when step.Origin is not null:
                Retry(item);
                break;
            case OperationOutcome.NotEmpty when item.Verdict == Verdict.Delete:
                KeepDirectory(item);
                break;
            case OperationOutcome.NotEmpty:
                Fail(item, SessionProblems.NotEmpty);
                break;
            case OperationOutcome.NoSpace:
                Fail(
                    item,
                    SessionProblems.NoSpace with
                    {
                        Message = (result.Problem ?? SessionProblems.NoSpace).Message,
                    }
                );
                break;
            case OperationOutcome.SourceFailed:
                Fail(item, result.Problem ?? SessionProblems.Unknown, item.Target.Other());
                break;
            default:
                Fail(item, result.Problem ?? SessionProblems.Failed);
                break;
        }

        if (!step.LeadsLinkGroup)
            return;
        lock (_gate)
        {
            if (_leaders.Count == MaxLeaders)
                _leaders.Clear();
            _leaders[(item.Target, step.Incoming.LinkGroup)] = item.Path;
            _linkGroups.Remove((item.Target, step.Incoming.LinkGroup));
        }
    }

    /// <summary>Releases the claims of items that an error or a cancellation interrupted.</summary>
    public void Dispose()
    {
        foreach (var claims in Sides.Both.Select(side => route.Slots[side].Claims))
        {
            foreach (var claim in claims.Where(claim => claim.Value == this))
                claims.TryRemove(claim);
        }
    }

    private void Succeed(Step step, OperationResult result)
    {
        var (item, slot) = (step.Item, route.Slots[step.Item.Target]);
        Interlocked.Increment(ref _applied);
        pending.Settle(item.Path);
        if (step.IsFinal)
        {
            lock (_gate)
                _echoes[item.Target].Enqueue(result.Sequence, result.Sequence);
        }

        if (item.MovedFrom is { } origin && step.Kind != OperationKind.Move)
        {
            pending.Defer(origin.Path);
            (item.MovedFrom, item.Loss) = (null, Loss.None);
        }

        if (item.NarrowsBothSides)
        {
            lock (_gate)
                _unreadyDirectories[item.Path] = null;
        }

        var modified = DateTimeOffset.UnixEpoch.AddTicks(
            step.Current.Metadata.ModifiedNanoseconds / TimeSpan.NanosecondsPerTick
        );
        slot.Losses.Add(item.Loss, context.Options.Time.GetUtcNow() - modified <= context.Options.Brake.Window);
        if (item is { Phase: Phase.Create, MovedFrom: null })
            slot.Losses.AddCreation();

        if (step.Kind != OperationKind.Write)
            context.Log.AddProcessed(item.Bytes);
        if (item.ToAction(slot.Name, step.ConflictCopy) is { } action)
        {
            // The plan expects to link a hard-linked file, but its other names may be outside the sync.
            var isInPlace = action.Kind == SyncActionKind.Update && step.Kind == OperationKind.SetMetadata;
            context.Log.Record(isInPlace ? action with { Kind = SyncActionKind.Metadata } : action);
        }

        if (result.Problem is { } warning)
            context.Log.Warn(slot.Name, item.Path, warning);
        End(item);
    }

    // It is not retried. Deleting anything beneath it examines it again.
    private void KeepDirectory(PlanItem item)
    {
        bool isReported;
        lock (_gate)
        {
            isReported = _keptParents.Contains(item.Path);
            _keptParents.Add(item.Path.Parent);
        }

        if (!isReported)
            context.Log.Warn(route.Slots[item.Target].Name, item.Path, SessionProblems.NotEmpty);
        pending.Settle(item.Path);
        End(item);
    }

    private bool EndIfParentIsUnready(PlanItem item)
    {
        SyncProblem? problem = null;
        lock (_gate)
        {
            if (_unreadyDirectories.Count == 0 || item.Verdict != Verdict.Put)
                return false;
            if (!item.Path.Ancestors().Any(parent => _unreadyDirectories.TryGetValue(parent, out problem)))
                return false;
        }

        if (problem is null)
            Defer(item);
        else
            Fail(item, problem);
        return true;
    }

    private void Defer(PlanItem item)
    {
        pending.Defer(item.Path);
        EndUnapplied(item, null);
    }

    private void EndUnapplied(PlanItem item, SyncProblem? problem)
    {
        if (item.MovedFrom is { } origin)
            pending.Defer(origin.Path);
        if (item is { Verdict: Verdict.Put or Verdict.Metadata, Kind: EntryKind.Directory })
        {
            // A directory that never stops changing fails in the end, and its contents must not wait forever.
            problem ??= pending.IsExhausted(item.Path) ? SessionProblems.KeepsChanging : null;
            lock (_gate)
                _unreadyDirectories[item.Path] = problem;
        }

        End(item);
    }

    private void End(PlanItem item)
    {
        if (context.IsMesh)
            route.Slots[item.Target].Claims.TryRemove(KeyValuePair.Create(item.Path, (object)this));
        route.AddActive(item.Target, new(-1, -item.Bytes));
    }
}
