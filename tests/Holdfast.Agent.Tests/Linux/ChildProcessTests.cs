using Holdfast.Linux.Processes;
using static Holdfast.Agent.Tests.Linux.ProcessRunnerTests;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ChildProcessTests
{
    [Fact]
    public async Task The_exit_is_reported_while_a_daemon_holds_the_pipes_and_the_daemon_survives()
    {
        var child = ChildProcess.Start(Shell("exec 3<&0; cat <&3 & exit 5"));
        var (input, output) = (child.StandardInput, child.StandardOutput);
        await using (input)
        {
            await child.WaitForExitAsync(default);
            Assert.Equal(5, child.ExitCode);
            child.Dispose();

            await input.WriteLineAsync("alive");
            Assert.Equal("alive", await output.ReadLineAsync());
        }
    }

    [Fact]
    public async Task Terminate_lets_the_program_clean_up()
    {
        using var child = ChildProcess.Start(Shell("trap 'exit 7' TERM; echo ready; while sleep 0.02; do :; done"));
        await child.StandardOutput.ReadLineAsync();

        child.Terminate();
        await child.WaitOrKillAsync(TimeSpan.FromMinutes(1), TimeProvider.System);

        Assert.Equal(7, child.ExitCode);
    }

    [Fact]
    public async Task A_program_that_ignores_SIGTERM_is_killed_after_the_grace_period()
    {
        using var child = ChildProcess.Start(Shell("trap '' TERM; echo ready; sleep 600"));
        await child.StandardOutput.ReadLineAsync();

        child.Terminate();
        await child.WaitOrKillAsync(TimeSpan.FromMilliseconds(50), TimeProvider.System);

        Assert.Equal(137, child.ExitCode);
    }

    [Fact]
    public async Task Dispose_kills_a_running_program_and_its_descendants()
    {
        string? grandchild;
        using (var child = ChildProcess.Start(Shell("sleep 600 & echo $!; wait")))
            grandchild = await child.StandardOutput.ReadLineAsync();

        await AssertExitsAsync(grandchild!);
    }
}
