using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>Lets one thread wait for a descriptor, and others interrupt the wait.</summary>
public sealed unsafe class WakeUp : IDisposable
{
    private const short Readable = 1;

    private int _event = LibC.eventfd(0, LibC.NonBlocking | LibC.CloseOnExec) is >= 0 and var fd
        ? fd
        : throw Errno.Failure("eventfd");

    public void Set() => _ = LibC.eventfd_write(_event, 1);

    /// <summary>Waits until the descriptor is readable, <see cref="Set"/> was called or the time has passed.</summary>
    public void Wait(int descriptor, TimeSpan timeout)
    {
        var entries = stackalloc LibC.PollEntry[2];
        entries[0] = new() { Descriptor = _event, Events = Readable };
        entries[1] = new() { Descriptor = descriptor, Events = Readable };
        _ = LibC.poll(entries, 2, (int)Math.Clamp(Math.Ceiling(timeout.TotalMilliseconds), 0, int.MaxValue));
        if (entries[0].Returned != 0)
            _ = LibC.eventfd_read(_event, out _);
    }

    public void Dispose()
    {
        if (_event >= 0)
            _ = LibC.close(_event);
        _event = -1;
    }
}
