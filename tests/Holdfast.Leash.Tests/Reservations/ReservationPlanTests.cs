using Holdfast.Leash.Protocol;
using Holdfast.Leash.Reservations;

namespace Holdfast.Leash.Tests.Reservations;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ReservationPlanTests
{
    private static readonly ReservationKey Own = Key(7);

    [Fact]
    public void A_disk_that_nobody_has_is_taken() => Assert.Equal((null, 0), Judge(holder: null, Own));

    [Fact]
    public void Whoever_was_the_owner_before_is_preempted_with_or_without_the_reservation()
    {
        var plan = ReservationPlan.For("orders", Own, new([Key(5), Key(5), Own, Key(6)], Key(5)));

        Assert.Null(plan.Refusal);
        Assert.Equal([Key(5), Key(6)], plan.Preempt);
    }

    [Fact]
    public void A_newer_owner_closes_the_epoch_of_an_older_one()
    {
        Assert.Equal(("leash.epoch-closed", 0), Judge(holder: Key(8), Own, Key(8)));
        Assert.Equal(("leash.epoch-closed", 0), Judge(holder: Key(5), Own, Key(5), Key(8))); // Just about to take it.
    }

    [Fact]
    public void A_disk_of_another_role_or_program_is_left_alone()
    {
        Assert.Equal(("leash.failed", 0), Judge(holder: new(0x4d5a0001), Own, new(0x4d5a0001)));
        Assert.Equal(("leash.failed", 0), Judge(holder: null, Own, new(0x4d5a0001))); // Registered is enough: it could write.
        Assert.Equal(("leash.failed", 0), Judge(holder: null, Own, ReservationKey.Of("invoices", new(1, 1))));
    }

    private static (string? Refused, int Preempted) Judge(ReservationKey? holder, params ReservationKey[] keys)
    {
        var plan = ReservationPlan.For("orders", Own, new(keys, holder));
        return (plan.Refusal?.Code, plan.Preempt.Count);
    }

    private static ReservationKey Key(long epoch) => ReservationKey.Of("orders", new(1, epoch));
}
