using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>A kernel timer that kills this process, even if it is stopped, frozen or deadlocked.</summary>
public sealed unsafe class DeadManTimer
{
    private const int TimerCreate = 222; // x86-64
    private const int TimerSetTime = 223;
    private const int MonotonicClock = 1;
    private const int SignalKill = 9;

    private readonly int _timer;

    public DeadManTimer()
    {
        var signalEvent = stackalloc int[16]; // struct sigevent: value, signal, SIGEV_SIGNAL (0).
        signalEvent[2] = SignalKill;
        int timer;
        if (LibC.timer_create(TimerCreate, MonotonicClock, signalEvent, &timer) != 0)
            throw Errno.Failure("timer_create");
        _timer = timer;
    }

    /// <summary>Sets the time that the process has left until the next call.</summary>
    public void Arm(TimeSpan limit)
    {
        var (seconds, ticks) = Math.DivRem(limit.Ticks, TimeSpan.TicksPerSecond);
        var value = stackalloc long[] { 0, 0, seconds, ticks * TimeSpan.NanosecondsPerTick };
        if (LibC.timer_settime(TimerSetTime, _timer, 0, value, null) != 0)
            throw Errno.Failure("timer_settime");
    }
}
