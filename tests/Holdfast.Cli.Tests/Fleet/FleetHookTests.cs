using Holdfast.Contracts.Fleet;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>A hook never blocks a machine's backups, and what a pre-command stopped is started again.</summary>
[Tier(Tier.Integration), Area(Area.Fleet), Slow]
public sealed class FleetHookTests(FleetSite site) : IClassFixture<FleetSite>
{
    // The lock is free only when every process of the command has ended.
    private const string Hang = "flock held sh -c 'touch started; sleep 600' | cat";

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task Hooks_that_hang_are_killed_with_their_children(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);

        var run = await machine.BackUpAsync(
            machine.Job(
                ("pre-command", Hang),
                ("post-command", $": >$HOLDFAST_RESULT; {Hang}"),
                ("command-timeout", "2s")
            )
        );

        Assert.Equal((FleetRunState.Failed, null), (run.State, run.Snapshot));
        Assert.Contains("timed out after 2 s", run.Reason);
        await AssertCleanedUpAsync(machine);
    }

    [Fact]
    public async Task A_killed_client_runs_the_post_command_once_at_its_next_start_even_without_the_server()
    {
        using var machine = await TestMachine.EnrolledAsync(site, "holdfast", allow: true);
        var job = machine.Job(("pre-command", "kill -9 $PPID"), ("post-command", "echo $HOLDFAST_RESULT >>log"));
        await machine.MakeDueAsync(job);
        Assert.Equal(137, (await machine.RunAsync("run")).ExitCode);

        await site.WhileDownAsync(async () => (await machine.RunAsync("run")).FailedWith("was killed during run"));
        (await machine.RunAsync("run")).Succeeded();

        Assert.Equal("failed\n", File.ReadAllText(machine.Temp["log"]));
        var run = Assert.Single(await machine.RunsAsync());
        Assert.Equal(FleetRunState.Failed, run.State);
        Assert.Contains("post-command ran only when", run.Reason);
    }

    [Theory, ClientData("holdfast"), ClientData("shell")]
    public async Task A_stopped_client_runs_the_post_command_and_reports_the_run(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        await machine.MakeDueAsync(machine.Job(("pre-command", Hang), ("post-command", "touch $HOLDFAST_RESULT")));
        using var running = TestProcess.Start(machine.StartInfo("run"));
        await Wait.UntilAsync(() => File.Exists(machine.Temp["started"]) || running.HasExited);

        Assert.Equal(130, (await running.StopAsync()).ExitCode);

        Assert.Equal(FleetRunState.Interrupted, Assert.Single(await machine.RunsAsync()).State);
        await AssertCleanedUpAsync(machine);
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_job_does_not_wait_for_a_service_that_its_hook_started(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);

        var run = await machine.BackUpAsync(
            machine.Job(("post-command", "while [ -e data ]; do echo log; sleep 0.2; done &"))
        );

        Assert.Equal(FleetRunState.Completed, run.State);
    }

    [Theory, ClientData("holdfast"), ClientData("shell"), ClientData("powershell")]
    public async Task A_cancelled_run_fails_if_its_post_command_does(string client)
    {
        using var machine = await TestMachine.EnrolledAsync(site, client, allow: true);
        var later = TimeProvider.System.GetUtcNow().AddHours(3);
        await site.PutJobAsync(machine.Job(("pre-command", Hang), ("post-command", "exit 7")));
        using var running = TestProcess.Start(machine.StartInfo("run"));
        await Wait.UntilAsync(() => File.Exists(machine.Temp["started"]) || running.HasExited);

        await site.PutJobAsync(machine.Job(("zone", "UTC"), ("window", $"{later:HH}:00-{later:HH}:30")));
        await running.WaitForExitAsync();

        var run = Assert.Single(await machine.RunsAsync());
        Assert.Equal(FleetRunState.Failed, run.State);
        Assert.Contains("post-command", run.Reason);
    }

    private static async Task AssertCleanedUpAsync(TestMachine machine)
    {
        Assert.True(File.Exists(machine.Temp["failed"]));
        (await TestProcess.RunAsync("flock", machine.Temp["held"], "true")).Succeeded();
    }
}
