using Holdfast.Blocks.Tests.Support;
using Holdfast.Linux.Processes;

namespace Holdfast.Blocks.Tests.Disks;

[Tier(Tier.Quick), Area(Area.Instant)]
public sealed class ChildExitTests
{
    [Fact]
    public async Task All_callers_share_one_wait_so_that_none_misses_the_exit()
    {
        using var child = ChildProcess.StartTethered(new("cat", []));
        var exit = child.WaitForExitAsync(default);

        Assert.Same(exit, child.WaitForExitAsync(default));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => child.WaitForExitAsync(new(canceled: true)));
        child.StandardInput.Close();
        await exit.WaitAsync(Wait.Limit);
        Assert.Equal(0, child.ExitCode);
    }
}
