using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Denies writers of files that are locked elsewhere, and lets the readers between them pass.</summary>
/// <remarks>
/// The kernel tells only that a file has a writer, not which of several waiting opens it is. The first one is taken for
/// the writer, since a reader would have been allowed before it. The others are readers if the file is then seen
/// without a writer.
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
            refusal.Waiting.Add((file, now));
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

    /// <summary>Returns the waiting opens that must be decided again, because the lock has gone.</summary>
    public List<OpenedFile> Tick(TimeSpan now, Func<SyncPath, bool> isLocked)
    {
        List<OpenedFile> undecided = [];
        foreach (var (path, refusal) in _refusals.ToArray())
        {
            var waiting = refusal.Waiting;
            if (!isLocked(path))
            {
                undecided.AddRange(waiting.Select(open => open.File));
                waiting.Clear();
            }

            AllowReaders(waiting);
            while (waiting.Count > 0 && IsDue(refusal, now))
                DenyNext(refusal, now);
            if (waiting.Count > 0)
                continue;

            if (!refusal.Last.HasWriters())
            {
                _refusals.Remove(path);
                refusal.Last.Dispose();
            }
            else if (now - refusal.Answered >= timing.RefusalTimeout)
            {
                _refusals.Remove(path);
                adopt(path, refusal.Last);
            }
        }

        return undecided;
    }

    public void Dispose()
    {
        foreach (var refusal in _refusals.Values)
        {
            refusal.Last.Dispose();
            refusal.Waiting.ForEach(open => open.File.Dispose());
        }
    }

    private bool IsDue(Refusal refusal, TimeSpan now) =>
        now - refusal.Answered >= timing.RefusalTimeout / 20 || now - refusal.Waiting[0].Since >= timing.RefusalTimeout;

    private void DenyNext(Refusal refusal, TimeSpan now)
    {
        refusal.Last.Dispose();
        (refusal.Last, refusal.Answered) = (refusal.Waiting[0].File, now);
        refusal.Waiting.RemoveAt(0);
        gate.Deny(refusal.Last);
    }

    // A waiting writer is counted all the time, so one probe without a writer proves that an open is a reader.
    private void AllowReaders(List<(OpenedFile File, TimeSpan Since)> waiting)
    {
        if (waiting is not [(var first, _), ..] || first.HasWriters())
            return;
        foreach (var reader in waiting.FindAll(open => open.File.IsSameFile(first)))
        {
            gate.Allow(reader.File);
            reader.File.Dispose();
            waiting.Remove(reader);
        }
    }

    private sealed class Refusal(OpenedFile last, TimeSpan answered)
    {
        public OpenedFile Last { get; set; } = last;

        public TimeSpan Answered { get; set; } = answered;

        public List<(OpenedFile File, TimeSpan Since)> Waiting { get; } = [];
    }
}
