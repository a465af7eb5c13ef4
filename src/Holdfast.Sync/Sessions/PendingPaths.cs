using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// The paths behind a link's position that are not in sync yet. A change may be left unapplied only if its path is
/// here, or among the route's failures.
/// </summary>
internal sealed class PendingPaths(SessionContext context, Route route, IEnumerable<SyncPath> stored)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SyncPath, int> _attempts = [];
    private readonly HashSet<SyncPath> _transferring = [];
    private readonly HashSet<SyncPath> _skipped = [];
    private readonly Dictionary<SyncPath, int> _transfers = [];
    private readonly HashSet<SyncPath> _nextRun = [];
    private HashSet<SyncPath> _next = [.. stored];

    /// <summary>Gets whether paths wait for the next pass.</summary>
    public bool HasNext
    {
        get
        {
            lock (_gate)
                return _next.Count > 0;
        }
    }

    /// <summary>Gets whether large files are under way. Read it before <see cref="HasNext"/>.</summary>
    public bool HasTransfers
    {
        get
        {
            lock (_gate)
                return _transferring.Count > 0;
        }
    }

    /// <summary>Gets whether <see cref="LeaveIfSentTooOften"/> has left a path.</summary>
    public bool HasLeftovers
    {
        get
        {
            lock (_gate)
                return _nextRun.Count > 0;
        }
    }

    // A file that is being written is normal for a monitor, but a run has to end.
    private int MaxAttempts => context.Mode == SessionMode.Watch ? 50 : 6;

    public HashSet<SyncPath> TakeNext()
    {
        lock (_gate)
        {
            (var next, _next) = (_next, []);
            return next;
        }
    }

    public List<SyncPath> Snapshot()
    {
        lock (_gate)
            return [.. _next, .. _transferring, .. _nextRun];
    }

    /// <summary>Leaves a path to the next pass, because it depends on other work.</summary>
    public void Defer(SyncPath path)
    {
        lock (_gate)
            _next.Add(path);
    }

    /// <summary>Leaves a path to the next pass, because it changed at that side. Too many attempts make it a failure.</summary>
    public void Retry(SyncPath path, Side side)
    {
        route.BeginRetry(side);
        lock (_gate)
        {
            if ((_attempts[path] = _attempts.GetValueOrDefault(path) + 1) < MaxAttempts)
            {
                _next.Add(path);
                return;
            }
        }

        route.Fail(path, side, SessionProblems.KeepsChanging);
    }

    public int Attempts(SyncPath path)
    {
        lock (_gate)
            return _attempts.GetValueOrDefault(path);
    }

    public bool IsExhausted(SyncPath path) => Attempts(path) >= MaxAttempts;

    /// <summary>Whether to try local content for a file. If that keeps failing, the file is transferred.</summary>
    public bool MayReuse(SyncPath path) => Attempts(path) < 2;

    public void Fail(SyncPath path, Side side, SyncProblem problem) => route.Fail(path, side, problem);

    public void Settle(SyncPath path)
    {
        lock (_gate)
            _attempts.Remove(path);
        route.ClearFailure(path);
    }

    public void BeginTransfer(SyncPath path)
    {
        lock (_gate)
        {
            _transferring.Add(path);
            if (context.Mode != SessionMode.Watch)
                _transfers[path] = _transfers.GetValueOrDefault(path) + 1;
        }
    }

    /// <summary>
    /// Leaves a large file that keeps changing to the next run, because two such files could take turns for ever. The
    /// session reports it when the run ends.
    /// </summary>
    public bool LeaveIfSentTooOften(SyncPath path)
    {
        lock (_gate)
        {
            if (_transfers.GetValueOrDefault(path) < MaxAttempts)
                return false;
            _nextRun.Add(path);
            return true;
        }
    }

    /// <summary>Whether a pass must skip the path. It is then examined when its transfer has ended.</summary>
    public bool DeferIfTransferring(SyncPath path)
    {
        lock (_gate)
        {
            if (!_transferring.Contains(path))
                return false;
            _skipped.Add(path);
            return true;
        }
    }

    public bool HasChangedDuringTransfer(SyncPath path)
    {
        lock (_gate)
            return _skipped.Contains(path);
    }

    public void EndTransfer(SyncPath path)
    {
        lock (_gate)
        {
            _transferring.Remove(path);
            if (_skipped.Remove(path))
                _next.Add(path);
        }
    }
}
