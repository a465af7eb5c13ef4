using System.Diagnostics;

namespace Holdfast.Testing.Tests;

[Tier(Tier.Quick), Area(Area.Tooling)]
public sealed class TestProcessTests
{
    [Fact]
    public async Task A_run_has_no_input_and_captures_more_than_a_pipe_holds()
    {
        const string Script = "cat; head -c 200000 /dev/zero >&2; echo done; exit 3";
        var expected = new ProcessResult(3, "done\n", new('\0', 200_000));

        Assert.Equal(expected, TestProcess.Run("sh", "-c", Script));
        Assert.Equal(expected, await TestProcess.RunAsync("sh", "-c", Script));
    }

    [Fact]
    public async Task A_timeout_reports_the_output()
    {
        using var process = TestProcess.Start("sh", "-c", "echo $((6 * 7)); exec sleep 600");
        await process.WaitForOutputAsync("42");

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => process.WaitForExitAsync(TimeSpan.Zero));
        Assert.Contains("42", timeout.Message);
        Assert.Throws<TimeoutException>(() => process.WaitForExit(TimeSpan.Zero));
    }

    [Fact]
    public async Task Lines_are_read_one_by_one()
    {
        using var process = TestProcess.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true });
        await process.Input.WriteAsync("one\ntwo");
        Assert.Equal("one", await process.ReadLineAsync());

        process.Input.Close();
        Assert.Equal("two", await process.ReadLineAsync());
        Assert.Null(await process.ReadLineAsync());
    }

    [Fact]
    public async Task Waiting_for_output_fails_when_the_process_exits()
    {
        using var process = TestProcess.Start("true");
        await Assert.ThrowsAsync<Xunit.Sdk.FailException>(() => process.WaitForOutputAsync("ready"));
    }

    [Fact]
    public async Task Stopping_sends_SIGTERM()
    {
        using var process = TestProcess.Start("sleep", "600");
        Assert.Equal(128 + 15, (await process.StopAsync()).ExitCode);
    }

    [Fact]
    public async Task Descendants_have_released_their_files_when_disposal_returns()
    {
        using var directory = new TempDirectory();
        using var process = TestProcess.Start("flock", directory["lock"], "sh", "-c", "sleep 600 & echo ready; wait");
        await process.WaitForOutputAsync("ready");

        process.Dispose();

        Assert.True(process.HasExited);
        TestProcess.Run("flock", "--nonblock", directory["lock"], "true").Succeeded();
    }
}
