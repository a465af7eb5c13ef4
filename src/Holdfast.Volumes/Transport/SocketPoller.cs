using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Volumes.Transport;

/// <summary>Threads that wait for sockets and run the continuations themselves.</summary>
/// <remarks>
/// Waking a thread costs more than most requests. Any idle thread takes the next event, so the one that has received a
/// request can also run it, even if it blocks. With the runtime's sockets, that would stall the connection.
/// </remarks>
internal static class SocketPoller
{
    private static readonly int Threads = Math.Clamp(Environment.ProcessorCount, 4, 16);
    private static readonly ConcurrentDictionary<long, Action> Handlers = [];
    private static readonly int Epoll = Start();
    private static long _lastId;
    private static int _keeping;

    [ThreadStatic]
    private static bool _isPolling;

    [ThreadStatic]
    private static Action? _kept;

    /// <summary>Returns an ID for the other methods. The handler may also be called without a reason.</summary>
    public static long Add(SafeHandle socket, Action onReady)
    {
        var id = Interlocked.Increment(ref _lastId);
        Control(LibC.EpollAdd, socket, id, 0);
        Handlers[id] = onReady;
        return id;
    }

    /// <summary>Calls the handler once, when the socket has one of these events or has failed.</summary>
    public static void Watch(SafeHandle socket, long id, uint events) => Control(LibC.EpollModify, socket, id, events);

    public static void Remove(long id) => Handlers.TryRemove(id, out _);

    /// <summary>
    /// Makes the calling thread run work that may block, once its handler has returned. It refuses on other threads,
    /// and if too few would be left for the sockets.
    /// </summary>
    public static bool TryKeep(Action work)
    {
        if (!_isPolling || _kept is not null)
            return false;
        if (Interlocked.Increment(ref _keeping) <= Threads / 2)
            _kept = work;
        else
            Interlocked.Decrement(ref _keeping);
        return _kept is not null;
    }

    /// <summary>Takes back the work that the calling thread has kept, if any.</summary>
    public static Action? TakeKept()
    {
        if (_kept is not { } work)
            return null;
        _kept = null;
        Interlocked.Decrement(ref _keeping);
        return work;
    }

    private static void Control(int operation, SafeHandle socket, long id, uint events)
    {
        if (LibC.epoll_ctl(Epoll, operation, socket, new(events | LibC.EpollOneShot, id)) != 0)
            throw new IOException($"A socket cannot be watched: {Marshal.GetLastPInvokeErrorMessage()}.");
    }

    private static int Start()
    {
        var epoll = LibC.epoll_create1(LibC.CloseOnExec);
        if (epoll < 0)
            throw Errno.Failure("epoll_create1");
        for (var i = 0; i < Threads; i++)
            new Thread(() => Poll(epoll)) { IsBackground = true, Name = "Volume sockets" }.UnsafeStart();
        return epoll;
    }

    private static void Poll(int epoll)
    {
        _isPolling = true;
        while (true)
        {
            // It returns no event only after a signal.
            if (LibC.epoll_wait(epoll, out var ready, 1, -1) == 1 && Handlers.TryGetValue(ready.Data, out var handler))
                handler();
            if (_kept is not { } work)
                continue;
            _isPolling = false; // The work must not keep more.
            _kept = null;
            work();
            _isPolling = true;
            Interlocked.Decrement(ref _keeping);
        }
    }
}
