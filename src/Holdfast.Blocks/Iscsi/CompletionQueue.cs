using System.Net.Sockets;
using Holdfast.Linux.Native;

namespace Holdfast.Blocks.Iscsi;

/// <summary>Returns the results of asynchronous work to a connection's thread, its only caller.</summary>
internal sealed class CompletionQueue : IDisposable
{
    private const short Readable = 1;

    private readonly Lock _lock = new();
    private readonly int _signal = LibC.eventfd(0, LibC.CloseOnExec | LibC.NonBlocking);
    private List<Action> _ready = [];
    private List<Action> _running = [];
    private int _pending;

    public CompletionQueue()
    {
        if (_signal < 0)
            throw Errno.Failure("Cannot create an eventfd");
    }

    /// <summary>Has <see cref="RunReady"/> run an action once a task has ended.</summary>
    public void After(Task task, Action action)
    {
        _pending++;
        task.ContinueWith(
            _ => Post(action),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    /// <summary>Waits for input or a completion. Returns whether the socket can be read without blocking.</summary>
    public bool Wait(Socket socket, TimeSpan timeout) => Poll((int)socket.Handle, (int)timeout.TotalMilliseconds);

    public void RunReady()
    {
        foreach (var action in TakeReady())
            action();
    }

    /// <summary>Waits for the remaining tasks, and discards their actions.</summary>
    public void Dispose()
    {
        while (_pending > 0)
        {
            Poll(socket: -1, Timeout.Infinite);
            TakeReady();
        }

        _ = LibC.close(_signal);
    }

    private unsafe bool Poll(int socket, int milliseconds)
    {
        var entries = stackalloc LibC.PollEntry[2];
        entries[0] = new() { Descriptor = socket, Events = Readable };
        entries[1] = new() { Descriptor = _signal, Events = Readable };
        return LibC.poll(entries, 2, milliseconds) > 0 && entries[0].Returned != 0;
    }

    private void Post(Action action)
    {
        lock (_lock)
        {
            _ready.Add(action);
            if (_ready.Count == 1)
                _ = LibC.eventfd_write(_signal, 1);
        }
    }

    private List<Action> TakeReady()
    {
        _running.Clear();
        lock (_lock)
        {
            if (_ready.Count > 0)
                _ = LibC.eventfd_read(_signal, out _);
            (_ready, _running) = (_running, _ready);
        }

        _pending -= _running.Count;
        return _running;
    }
}
