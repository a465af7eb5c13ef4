using System.ComponentModel;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ProcessRunnerTests
{
    [Fact]
    public async Task The_result_has_the_exit_code_and_both_outputs()
    {
        var options = new RunOptions { Input = "päss\n"u8.ToArray() };

        var result = await ProcessRunner.RunAsync(Shell("cat; echo problem >&2; exit 3"), options, default);

        Assert.Equal(new Holdfast.Linux.Processes.ProcessResult(3, "päss\n", "problem\n"), result);
    }

    [Fact]
    public async Task Arguments_arrive_unchanged()
    {
        string[] arguments = ["", "a b", "\"", "back\\", "\\\"", "$HOME", "line\nbreak", "é"];

        var result = await ProcessRunner.RunAsync(new("/usr/bin/printf", ["%s\\0", .. arguments]), default);

        Assert.Equal(arguments, result.Output.Split('\0')[..^1]);
    }

    [Fact]
    public async Task Variables_are_set_and_removed_and_the_rest_is_inherited_unless_cleared()
    {
        var spec = new ProcessSpec("/usr/bin/env", [])
        {
            Environment = new Dictionary<string, string?> { ["ADDED"] = "1", ["HOME"] = null },
        };

        var inherited = (await ProcessRunner.RunAsync(spec, default)).Output.Split('\n');
        var cleared = await ProcessRunner.RunAsync(spec with { InheritEnvironment = false }, default);

        Assert.Contains("ADDED=1", inherited);
        Assert.Contains($"PATH={Environment.GetEnvironmentVariable("PATH")}", inherited);
        Assert.DoesNotContain(inherited, line => line.StartsWith("HOME=", StringComparison.Ordinal));
        Assert.Equal("ADDED=1\n", cleared.Output);
    }

    [Theory]
    [InlineData("/nonexistent/program", Errno.NoSuchFile)]
    [InlineData("/proc/version", Errno.AccessDenied)]
    public async Task A_program_that_cannot_start_is_reported_with_its_errno(string program, int errno)
    {
        var error = await Assert.ThrowsAsync<Win32Exception>(() => ProcessRunner.RunAsync(new(program, []), default));

        Assert.Equal(errno, error.NativeErrorCode);
    }

    [Fact]
    public async Task A_program_need_not_read_its_input()
    {
        var result = await ProcessRunner.RunAsync(Shell("exit 4"), new() { Input = new byte[4 << 20] }, default);

        Assert.Equal(4, result.ExitCode);
    }

    [Fact]
    public async Task A_failure_after_the_end_of_binary_output_is_reported()
    {
        var data = new byte[1 << 20];
        new Random(1).NextBytes(data);
        using var copy = new MemoryStream();
        var options = new RunOptions { Input = data, ReadOutput = (output, token) => output.CopyToAsync(copy, token) };

        var result = await ProcessRunner.RunAsync(
            Shell("cat; exec >&- 2>&-; sleep 0.1; kill -KILL $$"),
            options,
            default
        );

        Assert.Equal(137, result.ExitCode);
        Assert.Equal(data, copy.ToArray());
    }

    [Fact]
    public async Task Standard_error_is_bounded_and_drained_while_the_consumer_blocks()
    {
        var options = new RunOptions
        {
            ReadOutput = (output, _) =>
            {
                output.CopyTo(Stream.Null);
                return Task.CompletedTask;
            },
        };

        var result = await ProcessRunner.RunAsync(
            Shell("head -c 3000000 /dev/zero >&2; echo end >&2"),
            options,
            default
        );

        Assert.InRange(result.Errors.Length, OutputTail.MaxLength / 2, OutputTail.MaxLength);
        Assert.EndsWith("end\n", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_time_limit_ends_the_run() =>
        await Assert.ThrowsAsync<TimeoutException>(() =>
            ProcessRunner.RunAsync(Shell("sleep 600"), new() { TimeLimit = TimeSpan.FromMilliseconds(50) }, default)
        );

    [Theory]
    [InlineData(typeof(OperationCanceledException))]
    [InlineData(typeof(InvalidDataException))]
    public async Task Cancellation_or_a_failed_consumer_kills_the_descendants(Type expected)
    {
        using var cancel = new CancellationTokenSource();
        string? grandchild = null;
        var options = new RunOptions
        {
            ReadOutput = async (output, token) =>
            {
                grandchild = await new StreamReader(output).ReadLineAsync(token);
                if (expected == typeof(InvalidDataException))
                    throw new InvalidDataException();
                await cancel.CancelAsync();
            },
        };

        await Assert.ThrowsAsync(expected, () =>
            ProcessRunner.RunAsync(Shell("sleep 600 & echo $!; wait"), options, cancel.Token)
        );

        await AssertExitsAsync(grandchild!);
    }

    [RootFact]
    [Tier(Tier.Integration)]
    public async Task A_program_runs_as_the_given_user_with_only_the_given_groups()
    {
        var user = new ProcessUser(4242, 4243, [4244, 4245]) { NoNewPrivileges = true, DropCapabilities = true };
        var spec = Shell("id -u; id -G; grep -E '^(CapBnd|NoNewPrivs)' /proc/self/status") with
        {
            WorkingDirectory = "/",
        };

        var confined = await ProcessRunner.RunAsync(spec with { User = user }, default);
        var plain = await ProcessRunner.RunAsync(spec with { User = new(4242, 4243, []) }, default);

        Assert.Equal("4242\n4243 4244 4245\nCapBnd:\t0000000000000000\nNoNewPrivs:\t1\n", confined.Output);
        Assert.StartsWith("4242\n4243\n", plain.Output, StringComparison.Ordinal);
    }

    internal static ProcessSpec Shell(string script) => new("/bin/sh", ["-c", script]);

    internal static async Task AssertExitsAsync(string processId)
    {
        // An orphan stays a zombie where process 1 does not reap.
        var wait = Shell($"while grep -qs '^State:.[^ZX]' /proc/{processId}/status; do sleep 0.02; done");
        Assert.Equal(
            0,
            (await ProcessRunner.RunAsync(wait, new() { TimeLimit = TimeSpan.FromMinutes(1) }, default)).ExitCode
        );
    }
}
