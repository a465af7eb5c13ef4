using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class LockTests
{
    [RootFact]
    public async Task Locks_conflict_across_nodes_and_end_with_their_owner()
    {
        await using var lab = await VolumeLab.StartAsync();
        var holder = lab.A.Open("f");
        using var other = lab.B.Open("f");

        Assert.True(
            holder.Flock(Exclusive) && holder.Lock(Exclusive, 10, 10) && holder.Lock(Shared, 30, 10, ofProcess: true)
        );
        Assert.False(other.Flock(Shared) || other.Lock(Shared, 19, 1) || other.Lock(Exclusive, 39, 5, ofProcess: true));
        Assert.Equal((10, 10), other.FindConflict(Shared));
        Assert.True(other.Lock(Exclusive, 20, 10) && other.Lock(Shared, 30, 10));

        // Closing any descriptor ends the locks of the process, but not those of an open file.
        lab.A.Open("f").Dispose();
        Assert.True(other.Lock(Exclusive, 30, 10));
        Assert.False(other.Lock(Shared, 10, 1));

        holder.Dispose();
        await Wait.UntilAsync(() => other.Flock(Exclusive) && other.Lock(Exclusive), "the locks of the closed file");
    }

    [RootFact]
    public async Task Locks_and_their_waiters_survive_every_fault()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var holder = lab.A.Open("f");
        using var other = lab.B.Open("f");
        using var waiter = lab.B.Open("f");
        Assert.True(holder.Flock(Exclusive) && holder.Lock(Exclusive));
        var waiting = Shell.InBackground(() =>
            Assert.True(waiter.Flock(Exclusive, wait: true) && waiter.Lock(Exclusive, wait: true))
        );

        foreach (var fault in Enum.GetValues<Fault>())
        {
            await lab.InjectAsync(fault);
            Assert.False(
                other.Flock(Shared) || other.Lock(Shared) || waiting.IsCompleted,
                $"A lock was lost in a {fault}."
            );
        }

        Assert.True(holder.Flock(Unlocked) && holder.Lock(Unlocked));
        await waiting.WaitAsync(Wait.Limit);
        Assert.False(holder.Flock(Shared) || holder.Lock(Shared));
    }

    [RootFact]
    public async Task A_signal_ends_the_wait_for_a_lock_and_leaves_none_behind()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var holder = lab.A.Open("f");
        Assert.True(holder.Flock(Exclusive));

        Assert.Equal("7", await lab.RunAsync("flock -E 7 -w 0.3 b/f true || echo $?"));

        Assert.True(holder.Flock(Unlocked) && holder.Flock(Exclusive));
    }

    [RootFact]
    public async Task A_node_whose_lease_ended_loses_its_locks_and_cannot_write()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var expired = lab.A.Open("f");
        using var unlocked = lab.A.Open("g");
        using var survivor = lab.B.Open("f");
        Assert.True(expired.Flock(Exclusive));
        expired.Write("before");

        await lab.EndLeaseAsync(lab.A);

        Assert.True(survivor.Flock(Exclusive));
        Assert.Equal(Errno.InputOutput, ErrorOf(() => expired.Write("after!")));
        Assert.Equal(Errno.InputOutput, ErrorOf(() => unlocked.Write("after!")));
        Assert.Equal(("before", ""), (survivor.Text, TextOf(lab.B["g"])));
    }

    [RootFact]
    public async Task A_node_that_is_only_disconnected_keeps_its_locks()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var holder = lab.A.Open("f");
        using var other = lab.B.Open("f");
        Assert.True(holder.Lock(Exclusive));

        lab.A.CutOff();
        await Wait.UntilAsync(() => lab.Server.Status.ConnectedNodes is ["b"], "the disconnection");
        Assert.False(other.Lock(Shared));

        // An unlock does not wait for the server, and reaches it later.
        Assert.True(holder.Lock(Unlocked));
        lab.A.Rejoin();
        await Wait.UntilAsync(() => other.Lock(Shared), "the unlock");
    }

    [RootFact]
    public async Task A_new_mount_ends_the_session_of_a_killed_one()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var holder = lab.A.Open("f");
        using var other = lab.B.Open("f");
        Assert.True(holder.Flock(Exclusive));

        await lab.A.KillAsync();
        await lab.A.MountAsync(Wait.Limit, Wait.Limit);
        await lab.RunAsync("ls a");

        Assert.True(other.Flock(Exclusive));
    }
}
