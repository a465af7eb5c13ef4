using Holdfast.Leash.Core;
using Holdfast.Leash.Native;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Reservations;

/// <summary>Reserves disks and gives them back on request. Decided and finished on the reactor; the disk is asked aside, because it may take its time.</summary>
/// <remarks>The revoke list needs no line for a reservation: the next owner takes it, and this machine's next registration replaces it.</remarks>
internal sealed class ReservationUnits(LeashShell shell)
{
    private const int Rounds = 4;

    public void Reserve(ReserveRequest request, Action<Refusal?> answer)
    {
        if (request.Warrant.Role is null)
        {
            answer(Refusal.Failure($"{request.Unit}: only a role can reserve a disk."));
            return;
        }

        var unit = new ReservationUnit(request);
        if (shell.Ask((core, now) => core.Begin(unit, now)) is { } refusal) answer(refusal);
        else shell.Aside("reserve", () => Take(unit), problem => Reserved(unit, problem, answer));
    }

    public void Release(string name, Action<Refusal?> answer)
    {
        ReservationUnit? unit;
        bool isShared;
        lock (shell.Gate)
        {
            unit = shell.Core.Find(name, UnitKind.Reservation) as ReservationUnit;
            if (unit is { Phase: UnitPhase.Held }) unit.Phase = UnitPhase.Ending;
            else if (unit is not null)
            {
                answer(Refusal.Failure($"{name} is being reserved or released now."));
                return;
            }

            // A disk has one registration for the machine, whichever of its partitions it was reserved for.
            isShared = unit is not null && shell.Core.Units.OfType<ReservationUnit>().Any(other => other != unit && !other.Gone && other.Key == unit.Key);
        }

        if (unit is null) answer(null);
        else shell.Aside("release", () => isShared ? null : GiveBack(unit), problem => Released(unit, problem, answer));
    }

    private void Reserved(ReservationUnit unit, Refusal? problem, Action<Refusal?> answer)
    {
        if (problem is not null)
        {
            shell.Remove(unit);
            answer(problem);
            return;
        }

        problem = shell.Ask((core, now) => core.Confirm(unit, now));
        shell.WakeGuards(); // When the lease ended meanwhile, the sweep waits for just this.
        answer(problem);
    }

    private void Released(ReservationUnit unit, string? problem, Action<Refusal?> answer)
    {
        if (problem is not null) Log.Write("reservation-left", $"{unit.Unit}: {unit.Device} may stay reserved until its next owner preempts the key: {problem}");
        shell.Remove(unit);
        answer(null);
    }

    private static string? GiveBack(ReservationUnit unit)
    {
        using var disk = DiskPaths.Open(unit.Device);
        if (disk is null) return "it cannot be opened on any path";
        var result = disk.Unregister(unit.Key);
        return result != 0 ? Describe(result) : disk.Skipped.Count > 0 ? $"{string.Join(", ", disk.Skipped)} did not respond" : null;
    }

    private static Refusal? Take(ReservationUnit unit)
    {
        using var disk = DiskPaths.Open(unit.Device);
        if (disk is null) return Refusal.Failure($"{unit.Device} cannot be opened on any path.");

        // First registered, then read: of two that do so at once at least one sees the other, and the older gives way. Whoever is registered may write, so
        // this one is taken back when it does.
        var result = disk.Register(unit.Key);
        if (result != 0) return Refusal.Failure($"{unit.Device} refused to register this node's key: {Describe(result)}.");
        foreach (var path in disk.Skipped) Log.Write("path-skipped", $"{unit.Device}: path {path} is down and was not registered");
        for (var round = 0; round < Rounds; round++)
        {
            if (disk.Read() is not { } present) return GiveUp(Refusal.Failure($"The reservation of {unit.Device} cannot be read."));
            var plan = ReservationPlan.For(unit.Warrant.Role!, unit.Key, present);
            if (plan.Refusal is { } refused) return GiveUp(refused with { Message = $"{unit.Device} {refused.Message}" });
            if (plan.Preempt.Count == 0 && present.Holder == unit.Key) return null;

            // What a command returns is only for the log: who was just about to give up is not registered any more, and the next look tells.
            result = present.Holder is null ? disk.Reserve(unit.Key) : 0;
            foreach (var other in plan.Preempt)
            {
                var preempted = disk.PreemptAndAbort(other, unit.Key);
                if (preempted != 0) result = preempted;
                Log.Write("preempted", $"{unit.Device}: key {other} {(preempted == 0 ? "was preempted" : $"could not be preempted: {Describe(preempted)}")}");
            }
        }

        return GiveUp(Refusal.Failure($"{unit.Device} could not be reserved: {Describe(result)}."));

        Refusal GiveUp(Refusal why)
        {
            disk.Unregister(unit.Key);
            return why;
        }
    }

    private static string Describe(int result) => result switch
    {
        < 0 => Libc.LastError,
        _ when ReservableDisk.IsConflict(result) => "reservation conflict",
        0 => "other keys keep being registered",
        _ => $"the disk returned status 0x{result:x}",
    };
}
