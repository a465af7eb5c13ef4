namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class MovedDirectoryTests
{
    [RootFact]
    public async Task A_directory_is_where_another_node_has_moved_it()
    {
        await using var lab = await VolumeLab.StartAsync();

        await lab.RunAsync(
            """
            set -x; top=$(pwd -P); mkdir a/in a/work a/done
            for n in 1 2 3; do mkdir b/in/$n; touch b/in/$n/f; mv a/in/$n a/work; mv b/work/$n b/done; done

            mkdir -p b/in/job/inner; touch b/in/x b/work/x; cd b/in/job/inner
            mv $top/a/in/job $top/a/work
            rm ../../x; [ -e $top/a/in/x ]; [ ! -e $top/a/work/x ]
            mv $top/a/work/job $top/a/in/again; mv $top/b/in/again $top/b/done
            mv $top/a/done/again $top/a/done/renamed; [ $(readlink /proc/self/cwd) = $top/b/done/renamed/inner ]
            """
        );
    }

    [RootFact]
    [Slow]
    public async Task Two_nodes_that_move_each_others_working_directories_at_once_both_follow()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("mkdir -p a/0/a a/0/b a/1; printf 0 > a/0/name; printf 1 > a/1/name");
        using var together = new Barrier(2);

        void MoveAndCheck(LabNode node, string moved)
        {
            using var own = node.Open($"0/{node.Member.Node}", LibC.Directory);
            for (var round = 1; round <= 40; round++)
            {
                Assert.True(together.SignalAndWait(Wait.Limit));
                Directory.Move(node[$"{(round + 1) % 2}/{moved}"], node[$"{round % 2}/{moved}"]);
                Assert.True(together.SignalAndWait(Wait.Limit));
                Assert.Equal($"{round % 2}", PosixFile.TextOf($"/proc/self/fd/{own.Handle.Number}/../name"));
            }
        }

        await Task.WhenAll(
            Shell.InBackground(() => MoveAndCheck(lab.A, "b")),
            Shell.InBackground(() => MoveAndCheck(lab.B, "a"))
        );
    }

    [RootFact]
    public async Task A_deleted_directory_that_is_open_has_its_attributes_and_no_links()
    {
        await using var lab = await VolumeLab.StartAsync();
        await lab.RunAsync("mkdir -m 750 a/d");
        using var near = lab.A.Open("d", LibC.Directory);
        using var far = lab.B.Open("d", LibC.Directory);
        var before = near.Handle.Stat();

        await lab.RunAsync("rmdir a/d");

        Assert.All([near.Handle.Stat(), far.Handle.Stat()], after =>
            Assert.Equal((before.Inode, before.Mode, 0u), (after.Inode, after.Mode, after.Links))
        );
    }
}
