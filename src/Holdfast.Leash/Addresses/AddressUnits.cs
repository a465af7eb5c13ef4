using System.Runtime.InteropServices;
using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Recovery;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Addresses;

/// <summary>Adds and removes addresses on request. Decided and finished on the reactor; the kernel is asked aside, because others may hold its network lock.</summary>
internal sealed class AddressUnits(LeashShell shell, RevokeList revokes)
{
    private static readonly TimeSpan[] AnnounceAgain = [TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1)];

    private readonly Worker _network = new("network", shell.Reactor);
    private readonly Netlink _netlink = new(); // The worker's.

    public void Add(AddressRequest request, Action<Refusal?> answer)
    {
        if (Libc.geteuid() != 0)
        {
            answer(Refusal.Failure("The leash runs unprivileged; only root can add addresses."));
            return;
        }

        AddressUnit unit;
        try
        {
            unit = new AddressUnit(request, InterfaceAddress.Parse(request.Interface, request.Address));
        }
        catch (FormatException malformed)
        {
            answer(Refusal.Failure($"{request.Unit}: {malformed.Message}"));
            return;
        }

        if (shell.Ask((core, now) => core.Begin(unit, now)) is { } refusal) answer(refusal);
        else _network.Do(() => _netlink.IsPresent(unit.Address, out _), isPresent => Add(unit, isPresent, answer));
    }

    public void Remove(string name, Action<Refusal?> answer)
    {
        AddressUnit? unit;
        lock (shell.Gate)
        {
            unit = shell.Core.Find(name, UnitKind.Address) as AddressUnit;
            if (unit is not null) unit.Phase = UnitPhase.Ending;
        }

        if (unit is null) answer(null);
        else _network.Do(() => Delete(unit), problem => Removed(unit, problem, answer)); // After an addition that is under way.
    }

    public void AnnounceAll()
    {
        AddressUnit[] held;
        lock (shell.Gate) held = [.. shell.Core.Units.OfType<AddressUnit>()];
        foreach (var unit in held) Announce(unit);
    }

    private void Add(AddressUnit unit, bool isPresent, Action<Refusal?> answer)
    {
        var refusal = isPresent ? Refusal.Failure($"{unit.Unit}: {unit.Address.Ip} is on this machine already and was not added by this leash; remove it first.")
            : unit.Phase != UnitPhase.Pending ? Refusal.Failure($"{unit.Unit} was stopped while it started.")
            : revokes.Add(unit, $"address\t{unit.Address.Interface}\t{unit.Address.Text}");
        if (refusal is null)
        {
            _network.Do(() => _netlink.Add(unit.Address), error => Added(unit, error, answer));
            return;
        }

        shell.Remove(unit);
        answer(refusal);
    }

    private void Added(AddressUnit unit, int error, Action<Refusal?> answer)
    {
        if (error != 0)
        {
            // After any failure but "it exists" it may still have been added, when only the answer was lost.
            _network.Do(() => error == Libc.EEXIST ? 0 : _netlink.Delete(unit.Address), _ =>
            {
                Forget(unit);
                answer(Refusal.Failure($"{unit.Unit}: cannot add {unit.Address.Text} to {unit.Address.Interface}: {Marshal.GetPInvokeErrorMessage(error)}."));
            });
            return;
        }

        // From here the sweep sees it; when it began meanwhile, it removes it.
        var refusal = shell.Ask((core, now) => core.Confirm(unit, now));
        shell.WakeGuards();
        if (refusal is null)
        {
            Announce(unit);
            foreach (var delay in AnnounceAgain) shell.Reactor.After(delay, () => Announce(unit));
        }

        answer(refusal);
    }

    private string? Delete(AddressUnit unit)
    {
        lock (unit.Changing)
        {
            var error = _netlink.Delete(unit.Address);
            return _netlink.IsPresent(unit.Address, out _) ? Marshal.GetPInvokeErrorMessage(error) : null;
        }
    }

    private void Removed(AddressUnit unit, string? problem, Action<Refusal?> answer)
    {
        if (problem is null)
        {
            Forget(unit);
            answer(null);
            return;
        }

        lock (shell.Gate) unit.Phase = UnitPhase.Held;
        shell.WakeGuards();
        answer(Refusal.Failure($"{unit.Unit}: {unit.Address.Text} could not be removed: {problem}."));
    }

    private void Forget(AddressUnit unit)
    {
        shell.Remove(unit);
        revokes.Remove(unit);
    }

    private void Announce(AddressUnit unit) => _network.Do(() =>
    {
        lock (shell.Gate)
        {
            // Announcing an address that went elsewhere would draw its traffic here.
            if (unit.Gone || unit.Phase != UnitPhase.Held || shell.Core.Check(unit.Warrant, BootClock.Now) is not null || shell.Core.Suspended) return;
        }

        Announcer.Announce(unit.Address);
    });
}
