using static Holdfast.Volumes.Tests.Support.PosixFile;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Integration), Area(Area.Volumes)]
public sealed class AvailabilityTests
{
    [RootFact]
    public async Task IO_fails_after_the_owner_timeout_and_works_again_with_an_owner()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, ownerTimeout: TimeSpan.FromMilliseconds(300));
        await Wait.UntilAsync(() => ErrorOf(() => lab.A.Open("f").Dispose()) == 0, "the first connection");
        using var file = lab.A.Open("f");
        file.Write("kept");

        await lab.StopServerAsync(Fault.PowerCut);
        Assert.Equal(Errno.InputOutput, ErrorOf(() => file.Write("fail")));
        lab.StartServer();

        await Wait.ForDataAsync(() => ErrorOf(file.Sync) == 0, "the new server");
        Assert.Equal("kept", file.Text);
    }

    [RootTheory]
    [InlineData(0, "has ended this node's session")]
    [InlineData(1, "an older state")]
    public async Task A_client_refuses_a_disk_that_is_not_the_one_it_knew(int moves, string reason)
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        if (moves > 0)
            await lab.InjectAsync(Fault.Move);
        await lab.RunAsync("touch a/f");

        await lab.StopServerAsync(Fault.Move);
        await lab.RunAsync($"rm -r disk/{VolumeServer.StateDirectory}");
        lab.StartServer();

        await Wait.UntilAsync(
            async () => (await lab.A.GetStatusAsync()).Contains(reason, StringComparison.Ordinal),
            "the refusal"
        );
    }

    [RootFact]
    public async Task Reconnect_leaves_a_silent_server_at_once()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, silenceTimeout: TimeSpan.FromHours(1));
        var applied = lab.AfterNextChange(lab.A.LoseReplies);
        var creating = lab.RunAsync("mkdir a/d");
        await applied;

        await lab.A.ReconnectAsync();

        await creating;
    }

    [RootFact]
    public async Task A_server_that_falls_silent_is_given_up()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, silenceTimeout: TimeSpan.FromSeconds(1));
        await lab.RunAsync("ls a");

        lab.A.LoseReplies();

        await lab.RunAsync("mkdir a/d");
    }

    [RootFact]
    public async Task During_a_pause_a_killed_program_exits_and_a_handled_signal_fails_nothing()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, ownerTimeout: TimeSpan.FromHours(1));
        await lab.RunAsync("touch a/f");
        await lab.StopServerAsync(Fault.Move);
        // Until the mount notices, it answers from its delegations.
        await lab.WaitForLogAsync("The connection to the server was lost");
        const string Script = """exec perl -e '$SIG{TERM} = sub {}; stat("a/f") or die $!'""";
        using var killed = TestProcess.Start(Shell.Of(lab.Disk.Workspace, Script));
        using var signalled = TestProcess.Start(Shell.Of(lab.Disk.Workspace, Script));
        await Wait.UntilAsync(() => IsWaiting(killed) && IsWaiting(signalled), "the programs to wait");

        signalled.Signal(ProcessSignal.Terminate);
        await killed.KillAsync();
        lab.StartServer();

        (await signalled.WaitForExitAsync()).Succeeded();

        static bool IsWaiting(TestProcess program)
        {
            if (program.HasExited)
                Assert.Fail($"The program exited with {program.ExitCode} instead of waiting: {program.Errors}");
            return File.ReadAllText($"/proc/{program.Id}/wchan") == "request_wait_answer";
        }
    }

    [RootFact]
    public async Task Close_fails_if_no_server_syncs_the_file_and_the_writes_are_still_replayed()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1, ownerTimeout: TimeSpan.FromSeconds(2));
        using var file = lab.A.Open("f");
        file.Write("kept");
        await lab.StopServerAsync(Fault.PowerCut);

        Assert.Equal(Errno.InputOutput, ErrorOf(file.Flush));

        lab.StartServer();
        await Wait.ForDataAsync(() => ErrorOf(file.Sync) == 0, "the new server");
        Assert.Equal("kept", file.Text);
    }

    [RootFact]
    public async Task Close_waits_for_a_failover()
    {
        await using var lab = await VolumeLab.StartAsync(nodes: 1);
        using var file = lab.A.Open("f");
        file.Write("kept");
        await lab.StopServerAsync(Fault.PowerCut);
        await lab.WaitForLogAsync("The connection to the server was lost");

        var closing = Shell.InBackground(file.Flush);
        lab.StartServer();
        await closing;

        await lab.StopServerAsync(Fault.PowerCut);
        Assert.Equal("kept", await lab.RunAsync("cat disk/f"));
        lab.StartServer();
    }

    [RootFact]
    public async Task Maintenance_admits_one_node_and_the_others_lose_nothing()
    {
        await using var lab = await VolumeLab.StartAsync();
        using var other = lab.B.Open("f");
        other.Write("before");

        await lab.Server.SetMaintenanceAsync("a");

        Assert.Equal(Errno.Busy, ErrorOf(() => other.Write("during")));
        Assert.Equal(Errno.Busy, ErrorOf(() => other.Read(0, 1)));
        Assert.Equal(Errno.Busy, ErrorOf(() => other.Flock(Shared)));
        Assert.Equal(Errno.Busy, ErrorOf(() => lab.B.Open("new").Dispose()));
        other.Sync();
        Assert.Equal("before", await lab.RunAsync("touch a/g; cat a/f"));

        await lab.Server.SetMaintenanceAsync(null);
        other.Write("after!");
        Assert.Equal("after!", TextOf(lab.A["f"]));
    }
}
