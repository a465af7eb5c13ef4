using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Mounts;

/// <summary>
/// The thread that one mount has for itself: it thaws what was held still for too long, and cuts the file system off and unmounts it at the deadline.
/// Each of these calls waits for the disk, and one that does not answer must hold up neither the guard nor another disk; the guard notices what takes too long.
/// </summary>
internal sealed class MountKeeper(LeashShell shell, MountUnit unit) : GuardThread("mount", shell)
{
    private const long Millisecond = 1_000_000;
    private const int PassesBeforeLazy = 20;

    private int _passes;

    protected override long Pass(LeashInstant now)
    {
        bool sweeping;
        lock (Shell.Gate)
        {
            if (unit.Gone) return Over;
            sweeping = Shell.Core is { Expired: true, Clean: false } && !Shell.Settings.IgnoreDeadline;
        }

        if (!sweeping) return ThawWhenDue(now);
        if (unit.Phase == UnitPhase.Pending) return now.BootNanoseconds + Millisecond;
        unit.ShutDown(); // First: what waited to be written must not be written now.
        ThawWhenDue(now);
        unit.ThawWhenShutDown();
        unit.Drain();
        // A stranger's open file keeps it busy. Lazily detached it is at least out of reach; clean it is only when the device is free.
        unit.Mount.TryDetach(lazily: ++_passes > PassesBeforeLazy);
        if (!unit.Mount.IsReleased()) return BootClock.Now.BootNanoseconds + Millisecond;
        unit.Gone = true;
        Shell.WakeGuards();
        return Over;
    }

    /// <summary>Nothing frozen stands in the way of the deadline: what waits for a frozen file system cannot even be killed.</summary>
    private long ThawWhenDue(LeashInstant now)
    {
        Freeze? freeze;
        long end;
        lock (Shell.Gate)
        {
            freeze = unit.Freeze;
            if (freeze is not { IsFrozen: true }) return Never;
            if (Shell.Core.Expired && !Shell.Settings.IgnoreDeadline) freeze.End("the node's lease ended");
            end = freeze.EndsAt(now);
        }

        if (end > 0) return end;
        freeze.Thaw(asked: freeze.Why == Freezes.Asked);
        Shell.WakeGuards();
        Tell(freeze);
        return Never;
    }

    // Apart, so that a look that finds nothing to do allocates nothing.
    private void Tell(Freeze freeze) => Shell.Reactor.Post(() => Freezes.Ended(unit, freeze));
}
