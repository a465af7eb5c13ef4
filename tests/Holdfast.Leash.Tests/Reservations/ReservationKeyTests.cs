using Holdfast.Leash.Protocol;

namespace Holdfast.Leash.Tests.Reservations;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ReservationKeyTests
{
    [Theory]
    [InlineData(1, 1, 1, 2)]
    [InlineData(1, 900, 2, 1)]
    [InlineData(1, 5, 59961600, 1)]
    [InlineData(1, 2097151, 1, 2097152)]
    [InlineData(int.MaxValue - 1, 1, int.MaxValue, 1)]
    public void Of_two_owners_the_keys_tell_the_newer_one(int generation, long number, int newerGeneration, long newerNumber)
    {
        var (old, next) = (ReservationKey.Of("orders", new(generation, number)), ReservationKey.Of("orders", new(newerGeneration, newerNumber)));

        Assert.True(next.IsNewerThan(old));
        Assert.False(old.IsNewerThan(next));
        Assert.False(old.IsNewerThan(old));
    }

    [Fact]
    public void A_key_is_the_same_in_every_build()
    {
        // Two builds side by side in an upgrade have to know each other's.
        Assert.Equal("0x3370000000200007", ReservationKey.Of("orders", new(1, 7)).ToString());
    }

    [Fact]
    public void A_key_tells_whose_role_it_is_and_is_never_0()
    {
        var names = Enumerable.Range(0, 20_000).Select(n => $"role-{n}").ToList();

        Assert.All(names, name => Assert.True(ReservationKey.Of(name, default).IsOf(name)));
        Assert.All(names, name => Assert.NotEqual(0ul, ReservationKey.Of(name, default).Value));
        Assert.InRange(names.Count(name => ReservationKey.Of(name, default).IsOf("orders")), 0, 20);
    }
}
