using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes.Tests;

/// <summary>Each change is made, its reply is lost, and the client sends it again.</summary>
[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class RetryTests
{
    [RootTheory]
    [InlineData(Fault.Disconnect, "ext4")]
    [InlineData(Fault.Move, "ext4")]
    [InlineData(Fault.PowerCut, "ext4")]
    [InlineData(Fault.PowerCut, "xfs")]
    public async Task A_change_whose_reply_is_lost_is_applied_once(Fault fault, string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, fileSystem);
        await ChangeEverythingAsync(lab, lab.A.LoseReplies, () => lab.InjectAsync(fault));
    }

    [RootTheory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public async Task A_change_is_applied_once_if_the_server_dies_before_recording_it(string fileSystem)
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, fileSystem);
        await ChangeEverythingAsync(
            lab,
            () => throw new FuseException(Errno.InputOutput),
            () => lab.InjectAsync(Fault.Crash)
        );
    }

    [RootFact]
    public async Task A_retried_truncation_does_not_destroy_what_another_node_wrote_since()
    {
        // With delegations, the second node would wait for the first to answer a recall.
        await using var lab = await VolumeLab.StartAsync(hasFormat3: false);
        using var first = lab.A.Open("f");
        using var second = lab.B.Open("f");

        var applied = lab.AfterNextChange(lab.A.LoseReplies);
        var truncating = Shell.InBackground(() => Assert.Equal(0, LibC.ftruncate(first.Handle.Number, 0)));
        await applied;
        second.Write("later");
        second.Sync();
        await lab.InjectAsync(Fault.PowerCut);

        await truncating;
        Assert.Equal("later", second.Text);
    }

    private static async Task ChangeEverythingAsync(VolumeLab lab, Action afterChange, Func<Task> recover)
    {
        await lab.RunAsync(
            "printf left > a/left; printf right > a/right; mkdir a/empty; touch a/doomed; setfattr -n user.old a/left"
        );
        using var root = lab.A.Open(".", LibC.Directory);
        using var left = lab.A.Open("left", LibC.ReadWrite | PosixFile.Append);
        var directory = root.Handle;
        Action[] changes =
        [
            () => left.Write(" once"),
            () => lab.A.Open("created", LibC.Create | LibC.Exclusive).Dispose(),
            () => directory.MakeDirectory([.. "made\0"u8], 0x1ED),
            () => directory.Symlink([.. "symlink\0"u8], "target"u8),
            () => directory.Link([.. "link\0"u8], left.Handle),
            () => directory.Rename([.. "created\0"u8], directory, [.. "renamed\0"u8], 0),
            () => directory.Rename([.. "left\0"u8], directory, [.. "right\0"u8], 2), // RENAME_EXCHANGE
            () => directory.Remove([.. "doomed\0"u8]),
            () => directory.Remove([.. "empty\0"u8], LibC.AtRemoveDirectory),
            () => left.Handle.SetXattr("user.new"u8, "value"u8, 1), // XATTR_CREATE
            () => left.Handle.RemoveXattr("user.old"u8),
        ];

        foreach (var change in changes)
        {
            var applied = lab.AfterNextChange(afterChange);
            var changing = Shell.InBackground(change);
            await applied;
            await recover();
            await changing.WaitAsync(Wait.Limit);
        }

        Assert.Equal("left link made renamed right symlink", await lab.RunAsync("echo $(ls a | grep -v lost)"));
        Assert.Equal(("right", "left once"), (PosixFile.TextOf(lab.A["left"]), PosixFile.TextOf(lab.A["right"])));
        Assert.Equal("user.new\0"u8.ToArray(), left.Handle.ListXattrs());
    }
}
