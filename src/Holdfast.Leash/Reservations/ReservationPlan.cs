using Holdfast.Leash.Core;
using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Reservations;

/// <summary>What a new owner makes of the keys that it finds on its disk: pure.</summary>
/// <param name="Refusal">Why the disk is left alone, to follow its name; null when it may be taken.</param>
/// <param name="Preempt">Whose registrations have to end.</param>
internal sealed record ReservationPlan(Refusal? Refusal, IReadOnlyList<ReservationKey> Preempt)
{
    /// <summary>Decides for an owner that is registered already.</summary>
    public static ReservationPlan For(string role, ReservationKey own, DiskReservation present)
    {
        var others = present.Keys.Append(present.Holder ?? own).Where(key => key != own).Distinct().ToList();
        if (others.Find(key => !key.IsOf(role)) is { Value: not 0 } stranger)
        {
            return new(Refusal.Failure($"is reserved by another role, cluster or program with key {stranger}; see 'sg_persist --in --read-keys'."), []);
        }

        return others.Find(key => key.IsNewerThan(own)) is { Value: not 0 } newer
            ? new(new(Refusal.EpochClosed, $"is reserved for a newer owner of role {role} (key {newer}, this node's is {own})."), [])
            : new(null, others);
    }
}
