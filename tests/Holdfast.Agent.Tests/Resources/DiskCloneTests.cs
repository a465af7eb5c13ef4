using Holdfast.Agent.Resources.Disks;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class DiskCloneTests
{
    private static readonly DiskClaim Own = new("shop", new(7, 4), "a", ClaimState.Released);

    [Fact]
    public void A_role_uses_the_device_with_its_own_latest_claim()
    {
        DiskClaim?[] clones =
        [
            null,
            Own with
            {
                Role = "wiki",
                Epoch = new(7, 9),
            },
            Own with
            {
                Epoch = new(8, 5),
            },
            Own with
            {
                Epoch = new(7, 3),
            },
            Own with
            {
                State = ClaimState.Claimed,
            },
        ];

        Assert.All(clones, clone => Assert.Equal("own", Choose(clone, Own)));
    }

    [Fact]
    public void A_role_does_not_guess()
    {
        Assert.Null(Choose(Own, Own));
        Assert.Null(Choose(null, null));
        Assert.Null(Choose(Own with { Epoch = new(6, 1) }, Own with { Epoch = new(5, 1) }));
    }

    private static string? Choose(DiskClaim? clone, DiskClaim? own) =>
        DiskClones.Choose([("clone", clone), ("own", own)], "shop", new(7, 5));
}
