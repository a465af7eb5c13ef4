using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Denies writers of files that are locked elsewhere, and lets the readers between them pass.</summary>
/// <remarks>
/// The kernel tells only that a file has a writer, not which of several waiting opens it is. The first one is taken for
/// the writer, since a reader would have been allowed before it. The next waits until that writer has gone.
/// </remarks>
/// <param name="adopt">Takes over a file whose writer does not wait at the gate: it was there before the mark.</param>
internal sealed class Refusals(OpenGate gate, LockTiming timing, Action<SyncPath, OpenedFile> adopt) : IDisposable
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(2);

    private readonly Dictionary<SyncPath, Refusal> _refusals = [];

    public bool IsEmpty => _refusals.Count == 0;

    public void Refuse(SyncPath path, OpenedFile file, TimeSpan now)
    {
        if (_refusals.TryGetValue(path, out var refusal))
        {
            refusal.Waiting.Enqueue((file, now));
            return;
        }

        gate.Deny(file);
        _refusals[path] = new(file, now);
    }

    /// <summary>Takes over an open that was allowed, and observes whether the file's writer stays.</summary>
    public void Observe(SyncPath path, OpenedFile file, TimeSpan now)
    {
        if (!_refusals.TryAdd(path, new(file, now)))
            file.Dispose();
    }

    /// <summary>Returns the waiting opens that must be decided again, because the writer or the lock has gone.</summary>
    public List<OpenedFile> Tick(TimeSpan now, Func<SyncPath, bool> isLocked)
    {
        List<OpenedFile> undecided = [];
        foreach (var (path, refusal) in _refusals.ToArray())
        {
            var (last, waiting) = (refusal.Last, refusal.Waiting);
            if (!last.HasWriters() || (waiting.Count > 0 && !isLocked(path)))
            {
                undecided.AddRange(waiting.Select(open => open.File));
                _refusals.Remove(path);
                last.Dispose();
            }
            else if (waiting.Count == 0 && now - refusal.Answered >= timing.RefusalTimeout)
            {
                _refusals.Remove(path);
                adopt(path, last);
            }
            else
                DenyDue(refusal, now);
        }

        return undecided;
    }

    public void Dispose()
    {
        foreach (var refusal in _refusals.Values)
        {
            refusal.Last.Dispose();
            foreach (var (file, _) in refusal.Waiting)
                file.Dispose();
        }
    }

    private void DenyDue(Refusal refusal, TimeSpan now)
    {
        while (
            refusal.Waiting.TryPeek(out var next)
            && (now - refusal.Answered >= timing.RefusalTimeout / 20 || now - next.Since >= timing.RefusalTimeout)
        )
        {
            gate.Deny(next.File);
            refusal.Last.Dispose();
            (refusal.Last, refusal.Answered) = (refusal.Waiting.Dequeue().File, now);
        }
    }

    private sealed class Refusal(OpenedFile last, TimeSpan answered)
    {
        public OpenedFile Last { get; set; } = last;

        public TimeSpan Answered { get; set; } = answered;

        public Queue<(OpenedFile File, TimeSpan Since)> Waiting { get; } = new();
    }
}
