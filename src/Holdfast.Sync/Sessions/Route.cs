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
    private Pair<long> _failed;
    private Pair<long> _noSpace;

    public Pair<EndpointSlot> Slots => slots;

    public bool IsIdle { get; set; }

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
                Count(known, -1);
            Count(_failures[path] = failure, 1);
        }

        context.Options.OnFailure?.Invoke(failure);
    }

    public void ClearFailure(SyncPath path)
    {
        lock (_gate)
        {
            if (_failures.Remove(path, out var failure))
                Count(failure, -1);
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

    /// <summary>Sets the changes that are held or postponed.</summary>
    public void SetWaiting(IEnumerable<PlanItem> items)
    {
        var waiting = new Pair<Backlog>(Of(Side.Left), Of(Side.Right));
        lock (_gate)
        {
            _waiting = waiting;
            foreach (var side in Sides.Both)
                UpdateLag(side);
        }

        Backlog Of(Side side) => Backlog.Of(items.Where(item => item.Target == side));
    }

    /// <summary>Keeps the unfinished work of a link that has ended visible until the next one has a plan.</summary>
    public void Suspend()
    {
        lock (_gate)
            (_waiting, _active) = (new(_waiting.Left + _active.Left, _waiting.Right + _active.Right), default);
    }

    public (Backlog Backlog, TimeSpan? Since) BacklogOf(Side side)
    {
        lock (_gate)
            return (Total(side), _behindSince[side]);
    }

    private Backlog Total(Side side) => _active[side] + _waiting[side] + new Backlog(_failed[side], 0);

    private void Count(SyncFailure failure, int change)
    {
        var side = failure.Endpoint == slots.Left.Name ? Side.Left : Side.Right;
        _failed = _failed.With(side, _failed[side] + change);
        if (failure.Code == SessionProblems.NoSpace.Code)
            _noSpace = _noSpace.With(side, _noSpace[side] + change);
        UpdateLag(side);
    }

    private void UpdateLag(Side side) =>
        _behindSince = _behindSince.With(side, Total(side).Items == 0 ? null : _behindSince[side] ?? context.Now);
}
