using Holdfast.Leash.Native;

namespace Holdfast.Leash.Guarding;

/// <summary>A watchdog device that resets the machine when the guard no longer feeds it: hung kernel, stopped leash, endless sweep.</summary>
/// <remarks>
/// It is to fire before another node may take over: by the deadline + K (leases rule 14). The usual devices count whole seconds, so near the deadline it is not fed any more, until a
/// renewal moves that or everything is verified gone.
/// </remarks>
internal sealed unsafe class Watchdog(int device, TimeSpan timeout)
{
    public const long FeedEvery = 25_000_000;

    /// <summary>In seconds: as long as the shortest lease that can be covered allows, so that a leash that was killed has time to be back.</summary>
    private const int ShortestTimeout = 3, LongestTimeout = 60;

    private readonly Lock _gate = new();
    private readonly long _timeout = timeout.Ticks * 100;
    private volatile bool _isInTime;
    private bool _isClosed;

    /// <summary>Gets how long after it was last fed it fires.</summary>
    public TimeSpan Timeout { get; } = timeout;

    /// <summary>Opens the device, which runs from then on, and sets its timeout; throws with a sentence when it cannot be used.</summary>
    public static Watchdog Open(string path)
    {
        var device = Libc.Open(path, Libc.O_WRONLY);
        if (device < 0) throw new IOException($"Cannot open the watchdog {path}: {Libc.LastError}.");
        for (var wanted = ShortestTimeout; wanted <= LongestTimeout; wanted++)
        {
            var seconds = wanted;
            if (Libc.ioctl(device, 0xC0045706 /* WDIOC_SETTIMEOUT */, &seconds) == 0) return new(device, TimeSpan.FromSeconds(seconds));
            if (Libc.Errno != Libc.ENOTTY) continue;
            Libc.close(device); // Nothing is written to what is none.
            throw new IOException($"{path} is not a watchdog device with a configurable timeout.");
        }

        new Watchdog(device, default).Close(); // It must not reset a machine that decided against it.
        throw new IOException($"The watchdog {path} supports no timeout from {ShortestTimeout} to {LongestTimeout} s.");
    }

    /// <summary>Judges whether it can fire in time, under a lease that has just been renewed and is renewed again when half of it is over at the latest. When it cannot it is fed as long as the guard lives.</summary>
    /// <param name="left">The time to the deadline, in nanoseconds.</param>
    /// <param name="killTime">K.</param>
    public bool Judge(long left, TimeSpan killTime) => _isInTime = (left / 2) + (killTime.Ticks * 100) >= _timeout;

    /// <summary>Feeds it, unless it would then fire too late.</summary>
    /// <param name="left">The time to the deadline, in nanoseconds; null while nothing of a role is here.</param>
    /// <param name="killTime">K.</param>
    public void Feed(long? left, TimeSpan killTime)
    {
        if (_isInTime && left + (killTime.Ticks * 100) < _timeout) return;
        lock (_gate)
        {
            if (_isClosed) return;
            byte any = 0;
            Libc.write(device, &any, 1);
        }
    }

    /// <summary>Stops the device, after a clean end. The letter says that it is meant, and counts only as the last that is written: the guard still runs.</summary>
    public void Close()
    {
        lock (_gate)
        {
            if (_isClosed) return;
            _isClosed = true;
            var farewell = (byte)'V';
            Libc.write(device, &farewell, 1);
            Libc.close(device);
        }
    }
}
