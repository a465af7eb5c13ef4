using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

/// <summary>A session's totals, and its recent conflicts and warnings.</summary>
internal sealed class ActivityLog(SyncOptions options)
{
    private const int MaxRemembered = 10_000;

    private readonly Lock _gate = new();
    private readonly Queue<SyncConflict> _conflicts = new();
    private readonly Queue<SyncFailure> _warnings = new();
    private readonly HashSet<(string Endpoint, SyncPath Path, SyncProblem Problem)> _warned = [];
    private long _transferred;
    private long _processed;

    public SyncTotals Totals { get; private set; } = new();

    public long Warnings { get; private set; }

    public long BytesTransferred => Volatile.Read(ref _transferred);

    public long BytesProcessed => Volatile.Read(ref _processed);

    public void AddTransferred(long bytes) => Interlocked.Add(ref _transferred, bytes);

    public void AddProcessed(long bytes) => Interlocked.Add(ref _processed, bytes);

    public void Record(SyncAction action)
    {
        lock (_gate)
        {
            Totals = Totals.Add(action);
            if (action is { Kind: SyncActionKind.Conflict, OtherPath: { } copy })
                Append(_conflicts, new(action.Path, copy, action.Endpoint, options.Time.GetUtcNow()));
        }

        options.OnAction?.Invoke(action);
    }

    public void Warn(string endpoint, SyncPath path, SyncProblem problem)
    {
        var warning = new SyncFailure(
            path,
            endpoint,
            problem.Code,
            problem.Message,
            options.Time.GetUtcNow(),
            IsWarning: true
        );
        lock (_gate)
        {
            if (_warned.Contains((endpoint, path, problem)))
                return;
            if (_warned.Count == MaxRemembered)
                _warned.Clear();
            _warned.Add((endpoint, path, problem));
            Append(_warnings, warning);
            Warnings++;
        }

        options.OnFailure?.Invoke(warning);
    }

    public (SyncConflict[] Conflicts, SyncFailure[] Warnings) Recent()
    {
        lock (_gate)
            return ([.. _conflicts], [.. _warnings]);
    }

    private static void Append<T>(Queue<T> queue, T item)
    {
        if (queue.Count == SyncStatus.MaxListed)
            queue.Dequeue();
        queue.Enqueue(item);
    }
}
