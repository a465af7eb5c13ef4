using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The locks of all sessions. They are only in memory: the clients reclaim them from a new server.</summary>
/// <remarks>A waiter is only told to try again, so a lock is never granted to a caller that has given up.</remarks>
internal sealed class LockService
{
    private readonly Lock _lock = new();
    private readonly LockTable _table = new();
    private readonly List<Waiter> _waiters = [];

    /// <summary>Answers a locking request. For a wait, <paramref name="answer"/> may be called later.</summary>
    public void Handle(Operation operation, FileId file, FileLock wanted, Action<Reply, Payload> answer)
    {
        FileLock? conflict;
        lock (_lock)
        {
            conflict = operation == Operation.Unlock ? null : _table.FindConflict(file, wanted);
            if (operation == Operation.Unlock)
                _table.Remove(file, wanted);
            else if (operation == Operation.Lock && conflict is null)
                _table.Set(file, wanted);
            else if (operation == Operation.WaitForLock && conflict is not null)
            {
                _waiters.Add(new(file, wanted, answer));
                return;
            }
        }

        if (conflict is not { } held)
            answer(default, default);
        else if (operation == Operation.Lock)
            answer(new() { Error = Errno.WouldBlock }, default);
        else
            answer(default, Payload.Of(held.Seat == wanted.Seat ? held : held with { Process = 0 }));

        if (conflict is null && operation is Operation.Lock or Operation.Unlock)
            Wake(waiter => waiter.File == file && _table.FindConflict(file, waiter.Wanted) is null);
    }

    /// <summary>
    /// Sets the locks of a session. Each was granted, and the session has existed since, so none is checked.
    /// </summary>
    public void Replace(int seat, IEnumerable<(FileId File, FileLock Lock)> locks)
    {
        lock (_lock)
        {
            _table.RemoveSeat(seat);
            foreach (var (file, held) in locks)
                _table.Set(file, held);
        }

        WakeAll();
    }

    /// <summary>Answers every waiter, which also removes those whose callers are gone.</summary>
    public void WakeAll() => Wake(_ => true);

    private void Wake(Predicate<Waiter> condition)
    {
        List<Waiter> woken;
        lock (_lock)
        {
            woken = _waiters.FindAll(condition);
            _waiters.RemoveAll(condition);
        }

        woken.ForEach(waiter => waiter.Answer(default, default));
    }

    private sealed record Waiter(FileId File, FileLock Wanted, Action<Reply, Payload> Answer);
}
