using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class DeletionRaceTests
{
    [RootFact]
    public async Task A_file_that_another_node_deletes_between_lookup_and_open_is_still_opened()
    {
        await using var lab = await VolumeLab.StartAsync();
        lab.ServerTime = new FrozenTime();
        await lab.InjectAsync(Fault.Move);
        await lab.RunAsync("printf pid > a/lock");

        // O_PATH stops after the lookup.
        using var found = lab.B.Open("lock", LibC.PathOnly);
        await lab.RunAsync("rm a/lock");

        Assert.Equal("pid", TextOf($"/proc/self/fd/{found.Handle.Number}"));
    }

    private sealed class FrozenTime : TimeProvider
    {
        public override long GetTimestamp() => 1;
    }
}
