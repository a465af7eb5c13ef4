using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>How a link's run ended.</summary>
/// <param name="WasCutShort">Whether it stopped at a limit, so that changes may be left.</param>
internal readonly record struct LinkResult(bool HasChanged, bool WasCutShort);

/// <summary>
/// Syncs two connected endpoints in passes: plan the changes since the position, ask the brake, execute, advance. After
/// an error it is discarded, and the next link starts from the stored cursor.
/// </summary>
internal sealed class Link : IDisposable
{
    // A run must end even if the trees never stop changing.
    private const int MaxPassesPerRun = 20;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LagInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly SessionContext _context;
    private readonly Route _route;
    private readonly Pair<Connection> _ends;
    private readonly CursorStore _cursors;
    private readonly TaskGroup _tasks;
    private readonly PendingPaths _pending;
    private readonly Outcomes _outcomes;
    private readonly Executor _executor;
    private readonly BrakeCheck _brake;
    private readonly AccessCheck _access;
    private readonly DeletionDelay _deletions;

    private Pair<long> _position;
    private (Pair<long> Sequences, int Generation, TimeSpan NotBefore)? _held;
    private int _passes;
    private int _fruitlessPasses;
    private int _retries;
    private TimeSpan _nextDue;
    private TimeSpan? _retryDue = TimeSpan.Zero;
    private TimeSpan _saveDue;
    private bool _isUnsaved;
    private bool _isFirstContact;
    private Task _saving = Task.CompletedTask;

    public Link(SessionContext context, Route route, Pair<Connection> ends, CursorStore cursors, TaskGroup tasks)
    {
        (_context, _route, _ends, _cursors, _tasks) = (context, route, ends, cursors, tasks);
        _position = cursors.Position;
        _pending = new(context, route, cursors.Pending.Concat(context.Options.Transfer?.Selection.Files?.Listed ?? []));
        _isFirstContact = cursors.AreStrangers;
        _outcomes = new(context, route, _pending);
        _executor = new(context, route, ends, _pending, _outcomes, tasks);
        _brake = new(context, route, ends, cursors, _pending);
        _access = new(context, route, ends, cursors);
        _deletions = new(context);
    }

    private bool IsWatching => _context.Mode == SessionMode.Watch;

    private Pair<long> Sequences =>
        _passes < MaxPassesPerRun
            ? new(
                Math.Max(_position.Left, _ends.Left.State.Sequence),
                Math.Max(_position.Right, _ends.Right.State.Sequence)
            )
            : _position;

    public async Task<List<PlanItem>> PreviewAsync()
    {
        var isHeld = await _access.HoldsAsync(_context.Holds.Generation, _tasks.Token);
        var plan = await PlanAllAsync();
        if (!isHeld)
            await _brake.HoldsAsync(plan, _context.Holds.Generation, _tasks.Token);
        return plan;
    }

    /// <summary>Fails the paths that are still not in sync, and returns their number. It changes nothing.</summary>
    public async Task<int> FailLeftoversAsync()
    {
        var changes = (await PlanAllAsync())
            .Where(item => item.Verdict is Verdict.Put or Verdict.Delete or Verdict.Metadata)
            .Select(item => (item.Path, Side: item.Target.Other()))
            .Concat(_pending.TakeNext().Select(path => (Path: path, Side: Side.Left)));
        var failed = _route.Failures().Select(failure => failure.Path).ToHashSet();
        var leftovers = changes.Where(change => failed.Add(change.Path)).ToList();
        foreach (var (path, side) in leftovers)
            _route.Fail(path, side, SessionProblems.LeftOver);
        _route.IsIdle = true;
        return leftovers.Count;
    }

    /// <summary>Runs until the endpoints are in sync or, when watching, until it is cancelled.</summary>
    public async Task<LinkResult> RunAsync()
    {
        NoteUnplanned(_position);
        await PassAsync();
        while (true)
        {
            _tasks.Token.ThrowIfCancellationRequested();
            var (changed, hasTransfers) = (_context.Changed.Next, _pending.HasTransfers);
            if (!IsWatching)
                await Task.WhenAll(
                    _ends.Left.UpdateStateAsync(_tasks.Token),
                    _ends.Right.UpdateStateAsync(_tasks.Token)
                );
            _position = _outcomes.SkipEchoes(_position);
            NoteUnplanned(_held?.Sequences ?? _position);
            if (!hasTransfers && !_pending.HasNext)
                _route.EndRetries();

            var due = NextPass();
            var isDone = _held is null ? due is null : !_context.IsResident;
            if (isDone && !hasTransfers && !IsWatching)
                break;

            SaveInBackground();
            if (due <= _context.Now)
            {
                await PassAsync();
                continue;
            }

            _route.IsIdle = _held is null && !hasTransfers && !_pending.HasNext && _deletions.Due is null;
            var wake = Earliest(due, _isUnsaved && _held is null && _saveDue > _context.Now ? _saveDue : null);
            await _context.Changed.WaitAsync(changed, wake - _context.Now, _tasks.Token);
        }

        await _saving;
        _tasks.Token.ThrowIfCancellationRequested();
        if (_held is null)
            await SaveAsync();
        _route.IsIdle = true;
        return new(_outcomes.Applied > 0, _passes >= MaxPassesPerRun || _pending.HasLeftovers);
    }

    public void Dispose() => _outcomes.Dispose();

    private static TimeSpan? Earliest(TimeSpan? a, TimeSpan? b) => a is null || b < a ? b : a;

    private Task<List<PlanItem>> PlanAllAsync() => PlanAsync(Sequences, _pending.TakeNext());

    private async Task<List<PlanItem>> PlanAsync(Pair<long> sequences, HashSet<SyncPath> paths)
    {
        var plan = await new Planner(_context, _ends, _pending).PlanAsync(_position, sequences, paths, _tasks.Token);
        if (_isFirstContact && plan.Count(item => item.KeepsBoth) is > 0 and var conflicts)
            _context.Log.Warn(_ends.Right.Name, SyncPath.Root, SessionProblems.NoHistory(conflicts));
        _isFirstContact = false;
        return plan;
    }

    private TimeSpan? NextPass()
    {
        if (_held is var (sequences, generation, notBefore))
            return generation != _context.Holds.Generation ? TimeSpan.Zero
                : Sequences != sequences ? notBefore
                : null;

        if (IsWatching && _route.FailureCount > 0)
            _retryDue ??= _context.Now + _context.RetryDelay(++_retries);
        else
            (_retries, _retryDue) = (0, null);
        if (Sequences != _position)
            return TimeSpan.Zero;
        return Earliest(Earliest(_pending.HasNext ? _nextDue : null, _deletions.Due), _retryDue);
    }

    private async Task PassAsync()
    {
        var (start, sequences, generation, applied) = (
            _context.Now,
            Sequences,
            _context.Holds.Generation,
            _outcomes.Applied
        );
        if (await _access.HoldsAsync(generation, _tasks.Token))
        {
            _held = (sequences, generation, _context.Now + _context.LongestRetryDelay);
            return;
        }

        var isRetry = _retryDue <= start;
        var paths = _pending.TakeNext();
        paths.UnionWith(_deletions.Paths);
        if (isRetry)
            paths.UnionWith(_route.Failures().Select(failure => failure.Path));

        _route.IsIdle = false;
        var plan = await PlanAsync(sequences, paths);
        var isHeld = await _brake.HoldsAsync(plan, generation, _tasks.Token);
        if (_brake.Carried != default)
        {
            await _saving;
            await _cursors.SaveAsync(_cursors.Position, _cursors.Pending, _brake.Carried, _tasks.Token);
        }

        if (isHeld)
        {
            // The position stays, so the same changes are planned again. A large plan is made less often.
            foreach (var path in paths)
                _pending.Defer(path);
            _held = (sequences, generation, _context.Now + _context.Options.RetryDelay + 4 * (_context.Now - start));
            _route.SetWaiting(plan);
            _route.Error = null;
            return;
        }

        var postponed = _deletions.Postpone(plan);
        foreach (var side in Sides.Both)
            _route.AddActive(side, Backlog.Of(plan.Where(item => item.Target == side)));
        _route.SetWaiting(postponed);
        if (isRetry)
            _retryDue = null;

        // In a mesh, the other links' work causes empty plans.
        if (!IsWatching && (plan.Count > 0 || !_context.IsMesh) && sequences != _position && !_pending.HasTransfers)
            _passes++;

        var executing = _executor.ExecuteAsync(plan);
        while (!executing.IsCompleted)
        {
            await _context.Changed.WaitAsync(executing, LagInterval, CancellationToken.None);
            NoteUnplanned(sequences = _outcomes.SkipEchoes(sequences));
        }

        await executing;
        (_position, _held, _isUnsaved, _route.Error) = (sequences, null, true, null);
        _fruitlessPasses = _outcomes.Applied > applied || !_pending.HasNext ? 0 : _fruitlessPasses + 1;
        _nextDue = _context.Now + SessionContext.Backoff(_fruitlessPasses - 1, FirstPause, LongestPause);
    }

    private void NoteUnplanned(Pair<long> planned)
    {
        var sequences = Sequences;
        _route.SetUnplanned(Side.Right, sequences.Left > planned.Left);
        _route.SetUnplanned(Side.Left, sequences.Right > planned.Right && _context.Options.Rule == SyncRule.MultiWay);
    }

    // A cursor that lags only costs a second look, so no change waits for it.
    private void SaveInBackground()
    {
        if (!_isUnsaved || _held is not null || !_saving.IsCompleted || _context.Now < _saveDue)
            return;
        (_isUnsaved, _saveDue) = (false, _context.Now + SaveInterval);
        _saving = _tasks.StartAsync(SaveAsync);
    }

    private Task SaveAsync()
    {
        // In this order, because a transfer that ends meanwhile moves its path to the failures.
        List<SyncPath> paths =
        [
            .. _pending.Snapshot(),
            .. _deletions.Paths,
            .. _route.Failures().Select(failure => failure.Path),
        ];
        return _cursors.SaveAsync(_position, paths, _brake.Carried, _tasks.Token);
    }
}
