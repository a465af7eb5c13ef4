namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Upgrade)]
public sealed class ReleasedPeerTests
{
    private const string Work = """
        set -x; mkdir -p tree; echo content > tree/f; chown 7 tree/f; chmod 640 tree/f; tar -cf tree.tar tree
        for pair in ab ba; do
          one=${pair:0:1} other=${pair:1}
          tar -C $one -xf tree.tar; tar -C $other -df tree.tar
          exec 3< $other/tree/f; echo new > $one/tree/f; echo more >> $one/tree/f; chmod 600 $one/tree/f
          [ "$(xargs <&3)" = 'new more' ]; exec 3<&-
          flock $one/tree/f sh -c "! flock -n $other/tree/f true"
          cp /bin/true $one/tree; $other/tree/true
          mv $one/tree $one/moved; [ ! -e $other/tree ]; rm -r $other/moved
        done
        """;

    [RootFact]
    [Slow]
    public async Task Released_and_new_mounts_work_together_while_released_and_new_servers_follow_each_other()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.B.KillAsync();
        await lab.B.MountAsync(Wait.Limit, Wait.Limit, isReleased: true);
        await lab.RunAsync(Work);
        using var ofRelease = lab.B.Open("g");
        using var deferred = lab.A.Open("f");
        ofRelease.Write("one");
        deferred.Write("data");
        NewFileTests.SetAttributes(lab, deferred);

        await lab.StopServerAsync(Fault.PowerCut);
        var (released, serve) = new ReleasedBuild().StartServer(lab.Disk.Path, ["a", "b"]);
        await using (released)
        {
            lab.A.ServeWithRelease = lab.B.ServeWithRelease = serve;
            deferred.Dispose();
            Assert.Equal("600 7 1000 data", await NewFileTests.DescribeAsync(lab, "b/f"));
            await lab.RunAsync(Work);
            ofRelease.Write("two", 3);
            lab.Disk.CutPower();
        }

        await lab.Disk.RemountAsync();
        lab.StartServer();
        await lab.RunAsync(Work);
        Assert.Equal("onetwo", PosixFile.TextOf(lab.A["g"]));
        Assert.Equal("600 7 1000 data", await NewFileTests.DescribeAsync(lab, "b/f"));
    }
}
