using Holdfast.Workers.Recoveries;

namespace Holdfast.Workers.Tests.Recoveries;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PinRemovalTests
{
    [Fact]
    public async Task A_discard_that_leaves_its_pin_fails_and_says_what_it_deleted()
    {
        var removal = new PinRemoval("abcd", "/srv/vault", TimeProvider.System);

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            removal.RemoveAsync("Deleted the state.", _ => throw new OperationCanceledException())
        );

        Assert.Equal("recovery.pin-remains", error.Code);
        Assert.StartsWith("Deleted the state. The pin abcd remains", error.Message, StringComparison.Ordinal);
    }
}
