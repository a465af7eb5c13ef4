using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Reservations;
using Holdfast.Leash.Serving;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Guarding;

/// <summary>
/// The thread that enforces the deadline. It latches and kills every namespace by itself, without the queue, without allocating and without a call that could wait for
/// anything; its siblings remove addresses, cut file systems off and unmount. It repeats until everything is verified gone.
/// </summary>
internal sealed class Guard(LeashShell shell, ResetRecorder recorder) : GuardThread("guard", shell)
{
    private const long Millisecond = 1_000_000;

    private readonly UnitEntry[] _units = new UnitEntry[LeashCore.Capacity];
    private volatile Watchdog? _watchdog;
    private (bool Suspended, bool Expired) _seen;
    private bool _resetting;

    /// <summary>Gets whether the sweep has outlived K and something can still write.</summary>
    public bool Stuck { get; private set; }

    /// <summary>Gets whether the sweep has outlived K, but nothing that is left can write.</summary>
    public bool Slow { get; private set; }

    /// <summary>Feeds a watchdog from now on.</summary>
    public void Feed(Watchdog watchdog)
    {
        _watchdog = watchdog;
        Wake();
    }

    protected override long Pass(LeashInstant now)
    {
        bool sweeping, told;
        long? left = null;
        UnitEntry? hazard = null;
        TimeSpan killTime;
        var next = Never;
        lock (Shell.Gate)
        {
            var core = Shell.Core;
            core.Tick(now);
            told = _seen != (core.Suspended, core.Expired); // Another thread may have noticed the deadline first.
            _seen = (core.Suspended, core.Expired);
            sweeping = core is { Expired: true, Clean: false };
            if (sweeping)
            {
                told |= Sweep(core);
                told |= core.TrySettle(BootClock.Now);
                sweeping = !core.Clean;
                var patience = core.Patience(now, Shell.KillTime);
                var overdue = sweeping && patience < TimeSpan.Zero;
                // Half of K ahead, which is the time that the recorder has for its report.
                var lead = (Shell.KillTime / 2) - patience;
                if (sweeping && lead >= TimeSpan.Zero) hazard = WriteHazard.Find(core, lead);
                var stuck = overdue && hazard is not null && WriteHazard.Find(core, -patience) is not null;
                var slow = overdue && !stuck;
                told |= stuck != Stuck || slow != Slow;
                (Stuck, Slow) = (stuck, slow);
            }
            else if (core.Suspended)
            {
                // Once the roles are silent the watchdog has no deadline to enforce.
                left = core.Silent ? null : LeashCore.Left(now, core.Deadline);
                next = now.BootNanoseconds + (core.Silent ? 25 * Millisecond : Millisecond);
            }
            else if (core is { Armed: true, Expired: false })
            {
                left = LeashCore.Left(now, core.Deadline);
                next = NextTick(now, left.Value);
            }

            killTime = Shell.KillTime;
        }

        recorder.Expect(hazard);
        if (told)
        {
            Shell.WakeGuards();
            Shell.Reactor.Ring();
        }

        if (sweeping) next = now.BootNanoseconds + SweepAgain();
        if (_watchdog is { } watchdog && (!sweeping || Slow))
        {
            watchdog.Feed(left, killTime);
            next = Math.Min(next, now.BootNanoseconds + Watchdog.FeedEvery);
        }

        return next;
    }

    /// <summary>One pass over everything that is left. Under the gate: each call below is a signal, a poll or a flag.</summary>
    private bool Sweep(LeashCore core)
    {
        var changed = false;
        var count = Copy(_units, null);
        for (var i = 0; i < count; i++)
        {
            var entry = _units[i];
            if (entry.Gone) continue;
            if (Shell.Settings.IgnoreDeadline)
            {
                entry.Gone = true; // The deliberate mistake: say that it is gone, and end nothing.
            }
            else if (entry is ProcessUnit process)
            {
                process.Kill();
                if (process.Phase != UnitPhase.Pending && process.IsOver() && process.IsRevoked) process.Gone = true;
            }
            else if (entry is ReservationUnit && entry.Phase != UnitPhase.Pending)
            {
                entry.Gone = true; // It stays on the disk, where it harms nobody but whoever writes late.
            }

            changed |= entry.Gone;
        }

        return changed;
    }

    /// <summary>Exactly at the deadline by whichever clock comes first, in short steps before it: the clocks may be slewed while we sleep.</summary>
    private static long NextTick(LeashInstant now, long left) => now.BootNanoseconds + Math.Min(left, left < 50 * Millisecond ? 5 * Millisecond : left < 1000 * Millisecond ? 25 * Millisecond : 250 * Millisecond);

    private long SweepAgain()
    {
        if (!Stuck) return Slow ? 5 * Millisecond : Millisecond / 2;
        if (Shell.Settings.ResetWhenStuck && !_resetting)
        {
            // The last resort (leases rule 15): what cannot be ended may write on. Nothing is synchronised to disk, on purpose.
            _resetting = true;
            Libc.reboot(0x01234567);
        }

        return 10 * Millisecond;
    }
}
