using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Runs the writes to one file on one thread. They exclude each other anyway, so further threads would only wake up to
/// wait.
/// </summary>
/// <param name="start">Runs work on a thread that may block.</param>
/// <param name="flush">Sends the queued replies.</param>
internal sealed class WriteBatches(Action<Action> start, Action flush)
{
    // The client can then refill half of its slots while the other half runs.
    private const int RepliesPerFlush = Request.Slots / 2;

    private readonly Lock _lock = new();
    private readonly Dictionary<FileId, Queue<Action>> _waiting = [];

    public void Add(FileId file, Action write)
    {
        lock (_lock)
        {
            if (_waiting.TryGetValue(file, out var queue))
            {
                queue.Enqueue(write);
                return;
            }

            _waiting[file] = [];
        }

        start(() => Run(file, write));
    }

    private void Run(FileId file, Action? write)
    {
        for (var count = 1; write is not null; count++)
        {
            write();
            write = TakeNext(file);
            if (write is null || count % RepliesPerFlush == 0)
                flush();
        }
    }

    private Action? TakeNext(FileId file)
    {
        lock (_lock)
        {
            if (!_waiting[file].TryDequeue(out var next))
                _waiting.Remove(file);
            return next;
        }
    }
}
