using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>A number of changes and the length of their files.</summary>
internal readonly record struct Backlog(long Items, long Bytes)
{
    public static Backlog operator +(Backlog a, Backlog b) => new(a.Items + b.Items, a.Bytes + b.Bytes);

    public static Backlog Of(IEnumerable<PlanItem> items) =>
        items.Aggregate(default(Backlog), (sum, item) => sum + new Backlog(1, item.Bytes));
}

/// <summary>Two endpoints that sync with each other, and what is reported about them. It outlasts their links.</summary>
internal sealed class Route(SessionContext context, Pair<EndpointSlot> slots)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SyncPath, SyncFailure> _failures = [];
    private Pair<Backlog> _active;
    private Pair<Backlog> _waiting;
    private Pair<TimeSpan?> _behindSince;
    private Pair<TimeSpan?> _unplannedSince;
    private Pair<long> _failed;
    private Pair<long> _noSpace;
    private Pair<bool> _isRetrying;
    private long _keepChanging;
    private int _decisions;

    public Pair<EndpointSlot> Slots => slots;

    public bool IsIdle { get; set; }

    /// <summary>Gets how many of its held plans have been confirmed or rejected.</summary>
    public int Decisions => Volatile.Read(ref _decisions);

    /// <summary>Gets or sets why the link failed although both endpoints answer.</summary>
    public string? Error { get; set; }

    /// <summary>Gets the endpoint at which paths fail for lack of space, if any.</summary>
    public string? Full
    {
        get
        {
            lock (_gate)
                return _noSpace.Right > 0 ? slots.Right.Name
                    : _noSpace.Left > 0 ? slots.Left.Name
                    : null;
        }
    }

    public int FailureCount
    {
        get
        {
            lock (_gate)
                return _failures.Count;
        }
    }

    public void CountDecision() => Interlocked.Increment(ref _decisions);

    public void Fail(SyncPath path, Side side, SyncProblem problem)
    {
        var failure = new SyncFailure(
            path,
            slots[side].Name,
            problem.Code,
            problem.Message,
            context.Options.Time.GetUtcNow()
        );
        lock (_gate)
        {
            if (
                _failures.TryGetValue(path, out var known)
                && (known.Endpoint, known.Code) == (failure.Endpoint, failure.Code)
            )
                return;
            if (known is not null)
                Forget(known);
            Count(_failures[path] = failure, 1);
            if (!slots[side].FailedPaths.Add(failure))
                return;
        }

        context.Options.OnFailure?.Invoke(failure);
    }

    public void ClearFailure(SyncPath path)
    {
        lock (_gate)
        {
            if (_failures.Remove(path, out var failure))
                Forget(failure);
        }
    }

    public List<SyncFailure> Failures(int limit = int.MaxValue)
    {
        lock (_gate)
            return [.. _failures.Values.Take(limit)];
    }

    /// <summary>Adds to the changes that are being executed, or subtracts from them.</summary>
    public void AddActive(Side target, Backlog change)
    {
        lock (_gate)
        {
            _active = _active.With(target, _active[target] + change);
            UpdateLag(target);
        }
    }

    /// <summary>Keeps the lag running between the attempts on a path that changed at that side.</summary>
    public void BeginRetry(Side changed)
    {
        var target = context.Options.Rule == SyncRule.MultiWay ? changed.Other() : Side.Right;
        lock (_gate)
        {
            _isRetrying = _isRetrying.With(target, true);
            UpdateLag(target);
        }
    }

    /// <summary>Notes that no path is pending. One that failed because it keeps changing still counts.</summary>
    public void EndRetries()
    {
        lock (_gate)
        {
            if (_keepChanging > 0)
                return;
            _isRetrying = default;
            foreach (var side in Sides.Both)
                UpdateLag(side);
        }
    }

    /// <summary>Notes whether changes for the target wait for a plan. The lag counts from the first.</summary>
    public void SetUnplanned(Side target, bool any)
    {
        lock (_gate)
            _unplannedSince = _unplannedSince.With(target, any ? _unplannedSince[target] ?? context.Now : null);
    }

    /// <summary>Sets the changes that a new plan holds or postpones. Add its active ones first.</summary>
    public void SetWaiting(IEnumerable<PlanItem> items)
    {
        var waiting = new Pair<Backlog>(Of(Side.Left), Of(Side.Right));
        lock (_gate)
        {
            _waiting = waiting;
            foreach (var side in Sides.Both)
                UpdateLag(side);
            _unplannedSince = default;
        }

        Backlog Of(Side side) => Backlog.Of(items.Where(item => item.Target == side));
    }

    /// <summary>Keeps the unfinished work of a link that has ended visible until the next one has a plan.</summary>
    public void Suspend()
    {
        lock (_gate)
            (_waiting, _active) = (new(_waiting.Left + _active.Left, _waiting.Right + _active.Right), default);
    }

    /// <summary>The backlog leaves out the failed paths, which other routes may share.</summary>
    public (Backlog Backlog, TimeSpan? Since) BacklogOf(Side side)
    {
        lock (_gate)
            return (_active[side] + _waiting[side], _behindSince[side] ?? _unplannedSince[side]);
    }

    private Side SideOf(SyncFailure failure) => failure.Endpoint == slots.Left.Name ? Side.Left : Side.Right;

    private void Forget(SyncFailure failure)
    {
        Count(failure, -1);
        slots[SideOf(failure)].FailedPaths.Remove(failure.Path);
    }

    private void Count(SyncFailure failure, int change)
    {
        var side = SideOf(failure);
        _failed = _failed.With(side, _failed[side] + change);
        if (failure.Code == SessionProblems.NoSpace.Code)
            _noSpace = _noSpace.With(side, _noSpace[side] + change);
        if (failure.Code == SessionProblems.KeepsChanging.Code)
            _keepChanging += change;
        UpdateLag(side);
    }

    private void UpdateLag(Side side)
    {
        var isBehind = _isRetrying[side] || _active[side].Items + _waiting[side].Items + _failed[side] > 0;
        _behindSince = _behindSince.With(
            side,
            isBehind ? _behindSince[side] ?? _unplannedSince[side] ?? context.Now : null
        );
    }
}
