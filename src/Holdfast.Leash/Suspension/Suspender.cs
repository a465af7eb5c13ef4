using Holdfast.Leash.Addresses;
using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Revoking;
using Holdfast.Leash.Serving;
using Holdfast.Leash.Units;

namespace Holdfast.Leash.Suspension;

/// <summary>
/// The thread that freezes and thaws the roles' processes (leases rule 26). It is separate from the guard because
/// a write to a cgroup waits for a kernel lock; if that takes too long, the guard kills the roles.
/// </summary>
internal sealed class Suspender(LeashShell shell) : GuardThread("suspension", shell)
{
    private const long Millisecond = 1_000_000;

    private readonly UnitEntry[] _units = new UnitEntry[LeashCore.Capacity];
    private bool _isFrozen;
    private LeashInstant _confirmed;

    /// <summary>Gets or sets what runs on the queue after the roles resumed.</summary>
    public Action Resumed { get; set; } = () => { };

    /// <summary>Loads the code that a suspension needs, which would take too long at the deadline.</summary>
    public void WarmUp()
    {
        UnmanagedMounts.TryCheck(new List<int> { Environment.ProcessId }, areVolumesFenced: false, out _);
        SuspensionMarker.Write(Shell.Settings.RunDirectory, default);
    }

    protected override long Pass(LeashInstant now)
    {
        bool suspended,
            expired;
        LeashInstant deadline;
        int count;
        lock (Shell.Gate)
        {
            (suspended, expired, deadline) = (Shell.Core.Suspended, Shell.Core.Expired, Shell.Core.Deadline);
            count = Copy(_units, null);
        }

        var units = _units.AsSpan(0, count);
        if (suspended)
            return now.BootNanoseconds + (Suspend(units, deadline, now) ? 25 * Millisecond : Millisecond);

        // After expiry the processes are killed while frozen. The next incarnation thaws the empty group.
        if (expired || !_isFrozen)
            return Never;

        // Addresses first, so that no process wakes up without its address.
        if (AnyAddress(units, static address => address.IsWithdrawn || address.IsRestoring))
            return now.BootNanoseconds + Millisecond;
        SetFrozen(units, false);
        Shell.Reactor.Post(Resumed);
        return Never;
    }

    private static bool AnyAddress(ReadOnlySpan<UnitEntry> units, Func<AddressUnit, bool> matches)
    {
        foreach (var unit in units)
        {
            if (unit is AddressUnit { Gone: false } address && matches(address))
                return true;
        }

        return false;
    }

    /// <summary>Repeated during the suspension, because systemd may replace the cgroup of a service.</summary>
    private bool Suspend(ReadOnlySpan<UnitEntry> units, LeashInstant deadline, LeashInstant now)
    {
        var problem = SetFrozen(units, true) ? null : "a process could not be frozen";
        if (problem is null && _confirmed == deadline)
            return true;
        if (problem is null && AnyAddress(units, static address => !address.IsWithdrawn))
            return false;
        if (problem is null && !UnmanagedMounts.TryCheck(InitProcesses(units), AreVolumesFenced(), out problem))
            return false;

        lock (Shell.Gate)
        {
            if (Shell.Core.Deadline != deadline)
                return false; // Extended meanwhile.
            if (problem is null)
                Shell.Core.ConfirmSilent(deadline);
            else
                Shell.Core.ExpireNow($"the lease ran out and {problem}", now);
            if (Shell.Core.Silent)
                _confirmed = deadline;
        }

        if (_confirmed == deadline)
            SuspensionMarker.Write(Shell.Settings.RunDirectory, deadline);
        Shell.WakeGuards();
        Shell.Reactor.Ring();
        return true;
    }

    private bool AreVolumesFenced()
    {
        lock (Shell.Gate)
            return Shell.Core.AreVolumesFenced;
    }

    private List<int> InitProcesses(ReadOnlySpan<UnitEntry> units)
    {
        List<int> processes = [];
        lock (Shell.Gate)
        {
            foreach (var unit in units)
            {
                if (unit is ProcessUnit { InitFd: >= 0 } process && !process.IsOver())
                    processes.Add(process.InitPid);
            }
        }

        return processes;
    }

    private bool SetFrozen(ReadOnlySpan<UnitEntry> units, bool frozen)
    {
        _isFrozen = frozen;
        var succeeded = Shell.RoleGroup?.SetFrozen(frozen) ?? true;
        foreach (var unit in units)
        {
            if (unit is not ProcessUnit { Gone: false } process)
                continue;
            foreach (var revocation in process.Revocations)
            {
                if (revocation is ServiceRevocation service)
                    succeeded &= service.SetFrozen(frozen);
            }
        }

        return succeeded;
    }
}
