using Holdfast.Leash.Core;
using Holdfast.Leash.Guarding;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Addresses;

/// <summary>
/// The thread that keeps addresses alive while the lease lives, and removes them when it does not. Apart from the guard, because
/// the kernel's network lock may be held by others for tens of milliseconds. A refresh and the removal come from this one
/// thread, so no refresh can follow the removal.
/// </summary>
internal sealed class AddressKeeper(LeashShell shell) : GuardThread("addresses", shell)
{
    private const long RefreshEvery = 500_000_000;

    private readonly UnitEntry[] _units = new UnitEntry[LeashCore.Capacity];
    private readonly Netlink _netlink = new();
    private long _refreshAt;

    protected override long Pass(LeashInstant now)
    {
        int count;
        bool sweeping, alive, suspended;
        lock (Shell.Gate)
        {
            Shell.Core.Tick(now);
            alive = Shell.Core is { Armed: true, Expired: false } || Shell.Settings.IgnoreDeadline;
            sweeping = Shell.Core is { Expired: true, Clean: false };
            suspended = Shell.Core.Suspended;
            count = Copy(_units, UnitKind.Address);
        }

        if (count == 0) return Never;
        if (sweeping && !Shell.Settings.IgnoreDeadline) return Revoke(count) ? Never : now.BootNanoseconds + 1_000_000;
        if (!alive) return Never;
        if (suspended) return now.BootNanoseconds + (Withdraw(count) ? RefreshEvery : 1_000_000);
        if (!Restore(count)) return now.BootNanoseconds;
        if (now.BootNanoseconds < _refreshAt) return _refreshAt;
        for (var i = 0; i < count; i++) Refresh((AddressUnit)_units[i]);
        // Another role's address may be next in line. Each gets a pass of its own, which checks the deadline first.
        return _refreshAt = now.BootNanoseconds + (DemoteMisplacedPrimary(count) ? 1_000_000 : RefreshEvery);
    }

    /// <summary>Moves one of our addresses behind the host's own; returns whether there was one to move.</summary>
    private bool DemoteMisplacedPrimary(int count)
    {
        if (_netlink.FindMisplacedPrimary() is not { } primary) return false;
        for (var i = 0; i < count; i++)
        {
            var unit = (AddressUnit)_units[i];
            if (!primary.Is(unit.Address)) continue;
            lock (unit.Changing) return unit.Phase == UnitPhase.Held && _netlink.Demote(unit.Address);
        }

        return false;
    }

    private void Refresh(AddressUnit unit)
    {
        lock (unit.Changing)
        {
            if (unit.Phase == UnitPhase.Held) _netlink.Refresh(unit.Address);
        }
    }

    /// <summary>Removes the addresses for a suspension. Sockets that are bound to them stay open.</summary>
    private bool Withdraw(int count)
    {
        var all = true;
        for (var i = 0; i < count; i++)
        {
            var unit = (AddressUnit)_units[i];
            if (unit.Gone || unit.IsWithdrawn) continue;
            _netlink.Delete(unit.Address);
            unit.IsWithdrawn = !_netlink.IsPresent(unit.Address, out _);
            all &= unit.IsWithdrawn;
        }

        return all;
    }

    /// <summary>Adds withdrawn addresses again. False when the new deadline has passed meanwhile.</summary>
    private bool Restore(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var unit = (AddressUnit)_units[i];
            if (!unit.IsWithdrawn) continue;
            lock (Shell.Gate)
            {
                Shell.Core.Tick(BootClock.Now);
                if (Shell.Core.Suspended || Shell.Core.Expired) return false;
                (unit.IsRestoring, unit.IsWithdrawn) = (true, false);
            }

            if (!unit.Gone) Refresh(unit);
            unit.IsRestoring = false;
        }

        return true;
    }

    private bool Revoke(int count)
    {
        var all = true;
        for (var i = 0; i < count; i++)
        {
            var unit = (AddressUnit)_units[i];
            if (unit.Gone) continue;
            if (unit.Phase != UnitPhase.Pending)
            {
                _netlink.Delete(unit.Address);
                if (!_netlink.IsPresent(unit.Address, out _))
                {
                    unit.Gone = true;
                    Shell.WakeGuards();
                }
            }

            all &= unit.Gone;
        }

        return all;
    }
}
