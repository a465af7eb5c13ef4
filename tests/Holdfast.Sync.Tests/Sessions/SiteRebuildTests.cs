using Holdfast.Sync.Model;
using Holdfast.Sync.Sessions;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Sessions;

[Tier(Tier.Integration), Area(Area.Sync)]
public sealed class SiteRebuildTests
{
    [RootTheory]
    [InlineData("16m", true)]
    [InlineData("2g", false)]
    public async Task A_rebuilt_site_is_held_if_the_disk_might_not_keep_its_old_files(string diskSize, bool isHeld)
    {
        using var sync = new SyncFixture();
        using var disk = new TestMount(sync.B.Root, diskSize);
        for (var part = 1; part <= 100; part++)
        {
            sync.A.Write($"part{part}.9b0c1d2e.js", "newer");
            sync.B.Write($"part{part}.3f2a9c1b.js", "old");
        }

        var options = sync.Options(SyncRule.Mirror) with { Brake = new() { UndoSpace = long.MaxValue } };
        var error = await Record.ExceptionAsync(() => SyncFixture.RunAsync(options));

        Assert.Equal(isHeld ? typeof(SyncHeldException) : null, error?.GetType());
        Assert.Equal(isHeld, File.Exists(sync.B["part1.3f2a9c1b.js"]));
    }
}
