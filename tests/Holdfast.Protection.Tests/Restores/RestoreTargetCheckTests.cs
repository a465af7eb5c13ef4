using Holdfast.Protection.Restores;

namespace Holdfast.Protection.Tests.Restores;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class RestoreTargetCheckTests
{
    [Fact]
    public void A_target_below_a_file_is_refused()
    {
        var target = Path.Join(Environment.ProcessPath, "a", "b");

        Assert.Equal(
            "restore.target",
            Assert.Throws<HoldfastException>(() => RestoreTargetCheck.RequireCreatable(target)).Code
        );
    }

    [Fact]
    public void Too_little_space_is_a_warning_and_nothing_is_created()
    {
        var target = Path.Join(Path.GetTempPath(), Guid.NewGuid().ToString("n"));

        Assert.Empty(RestoreTargetCheck.OfWhole(target, 1));
        Assert.StartsWith("The data may not fit", Assert.Single(RestoreTargetCheck.OfWhole(target, long.MaxValue)));
        Assert.False(Path.Exists(target));
    }
}
