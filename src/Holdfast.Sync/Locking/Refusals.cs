using Holdfast.Linux.Notify;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Denies writers of files that are locked elsewhere, and lets the readers between them pass.</summary>
/// <remarks>
/// The kernel tells only that a file has a writer, not which of several waiting opens it is. The retry of a denied open
/// is taken for the writer. Without one, the oldest is, since a reader would have been allowed before it. The others
/// are readers if the file is then seen without a writer.
/// </remarks>
/// <param name="adopt">Takes over a file whose writer does not wait at the gate: it was there before the mark.</param>
internal sealed class Refusals(OpenGate gate, LockTiming timing, Action<SyncPath, OpenedFile> adopt) : IDisposable
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan DenialInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SpinLimit = TimeSpan.FromMicroseconds(300);

    private readonly Dictionary<SyncPath, Refusal> _refusals = [];
    private TimeSpan _lastCall;
    private TimeSpan _now;

    public bool IsEmpty => _refusals.Count == 0;

    public void Refuse(SyncPath path, OpenedFile file, TimeSpan now)
    {
        Advance(now);
        if (_refusals.TryGetValue(path, out var refusal))
        {
            refusal.Waiting.Add((file, _now));
            return;
        }

        gate.Deny(file);
        _refusals[path] = new(file, _now);
    }

    /// <summary>Takes over an open that was allowed, and observes whether the file's writer stays.</summary>
    public void Observe(SyncPath path, OpenedFile file, TimeSpan now)
    {
        Advance(now);
        if (!_refusals.TryAdd(path, new(file, _now)))
            file.Dispose();
    }

    /// <summary>Returns the waiting opens that must be decided again, because the lock has gone.</summary>
    public List<OpenedFile> Tick(TimeSpan now, Func<SyncPath, bool> isLocked)
    {
        Advance(now);
        List<OpenedFile> undecided = [];
        foreach (var (path, refusal) in _refusals.ToArray())
        {
            if (!isLocked(path))
            {
                undecided.AddRange(refusal.Waiting.Select(open => open.File));
                refusal.Waiting.Clear();
            }

            Answer(refusal);
            refusal.HasLeft = refusal.HasLeft || !refusal.Last.HasWriters();
            if (refusal.Waiting.Count > 0 || _now - refusal.Answered < timing.RefusalTimeout)
                continue;

            _refusals.Remove(path);
            if (refusal.HasLeft)
                refusal.Last.Dispose();
            else
                adopt(path, refusal.Last);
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

    // A stall of the machine does not count, because a denied writer cannot leave during it.
    private void Advance(TimeSpan now)
    {
        _now += now - _lastCall < DenialInterval ? now - _lastCall : DenialInterval;
        _lastCall = now;
    }

    private void Answer(Refusal refusal)
    {
        var (waiting, elapsed) = (refusal.Waiting, _now - refusal.Answered);
        AllowReaders(waiting, TimeSpan.Zero);
        if (waiting.Count == 0 || elapsed < DenialInterval)
            return;

        var retry = waiting.FindIndex(refusal.IsRetry);
        var mayDeny = refusal.HasLeft || elapsed >= timing.RefusalTimeout / 5;
        if (retry >= 0 && (waiting.Count > 1 || mayDeny)) // A lone retry is held: each denial is a chance to err.
        {
            // It may be back within microseconds, long before the next tick.
            Deny(refusal, retry);
            AllowReaders(waiting, SpinLimit);
        }
        else if (mayDeny && _now - waiting[0].Since >= DenialInterval)
            Deny(refusal, 0);

        while (waiting is [(var file, var since), ..] && _now - since >= timing.RefusalTimeout)
        {
            // Unless the writer is known, the next retry of this open is the better guess.
            if (retry < 0 || !refusal.IsWriterKnown)
            {
                Deny(refusal, 0);
                continue;
            }

            waiting.RemoveAt(0);
            gate.Deny(file);
            file.Dispose();
        }
    }

    private void Deny(Refusal refusal, int index)
    {
        var open = refusal.Waiting[index];
        refusal.IsWriterKnown = refusal.IsRetry(open) && (refusal.IsWriterKnown || refusal.Waiting.Count == 1);
        refusal.Waiting.RemoveAt(index);
        refusal.Last.Dispose();
        (refusal.Last, refusal.Answered, refusal.HasLeft) = (open.File, _now, false);
        gate.Deny(open.File);
    }

    // A waiting writer is counted all the time, so one probe without a writer proves that an open is a reader.
    private void AllowReaders(List<(OpenedFile File, TimeSpan Since)> waiting, TimeSpan spin)
    {
        if (waiting is not [(var first, _), ..])
            return;
        for (var start = TimeProvider.System.GetTimestamp(); first.HasWriters(); )
        {
            if (TimeProvider.System.GetElapsedTime(start) >= spin)
                return;
        }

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

        /// <summary>Gets or sets whether the file has been seen without a writer since the last answer.</summary>
        public bool HasLeft { get; set; }

        /// <summary>Gets or sets whether the retries come from an opener that was once the only one waiting.</summary>
        public bool IsWriterKnown { get; set; }

        public List<(OpenedFile File, TimeSpan Since)> Waiting { get; } = [];

        // All processes outside the PID namespace have the ID 0, so only its promptness shows their retry.
        public bool IsRetry((OpenedFile File, TimeSpan Since) open) =>
            open.Since > Answered
            && open.File.ProcessId == Last.ProcessId
            && (Last.ProcessId != 0 || (!HasLeft && open.Since - Answered < 2 * DenialInterval));
    }
}
