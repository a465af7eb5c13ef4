using System.Diagnostics;
using Xunit;

namespace Holdfast.Testing;

/// <summary>
/// A child process whose output is captured. Disposal kills it and its descendants, and waits until they have exited.
/// A wait that reaches its limit throws <see cref="TimeoutException"/> with the output so far.
/// </summary>
public sealed class TestProcess : IDisposable
{
    private readonly Process _process;
    private readonly string _command;
    private readonly CapturedOutput _output;
    private readonly CapturedOutput _errors;

    private TestProcess(ProcessStartInfo start)
    {
        var hasInput = start.RedirectStandardInput;
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        _command = string.Join(' ', [start.FileName, .. start.ArgumentList]);
        _process = Process.Start(start)!;
        start.RedirectStandardInput = hasInput;
        _output = new(_process.StandardOutput.BaseStream);
        _errors = new(_process.StandardError.BaseStream);
        if (!hasInput)
            Input.Close();
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Gets standard input. It is closed unless <c>RedirectStandardInput</c> was set.</summary>
    public StreamWriter Input => _process.StandardInput;

    public string Output => _output.ToString();

    public string Errors => _errors.ToString();

    private ProcessResult Result => new(ExitCode, Output, Errors);

    public static TestProcess Start(ProcessStartInfo start) => new(start);

    public static TestProcess Start(string program, params string[] arguments) => new(new(program, arguments));

    public static ProcessResult Run(string program, params string[] arguments) => Run(new(program, arguments));

    public static ProcessResult Run(ProcessStartInfo start, TimeSpan? limit = null)
    {
        using var process = Start(start);
        return process.WaitForExit(limit);
    }

    public static Task<ProcessResult> RunAsync(string program, params string[] arguments) =>
        RunAsync(new(program, arguments));

    public static async Task<ProcessResult> RunAsync(ProcessStartInfo start, TimeSpan? limit = null)
    {
        using var process = Start(start);
        return await process.WaitForExitAsync(limit);
    }

    public byte[] GetOutputBytes() => _output.ToArray();

    /// <summary>Returns the next line of standard output, or null at its end.</summary>
    public async Task<string?> ReadLineAsync()
    {
        string? line = null;
        await WaitUntilAsync(() => _output.TryReadLine(out line), "a line");
        return line;
    }

    /// <summary>Waits for a text on standard output or standard error. Fails if the process exits first.</summary>
    public Task WaitForOutputAsync(string text) =>
        WaitUntilAsync(
            () =>
            {
                var hasEnded = _output.Completion.IsCompleted && _errors.Completion.IsCompleted;
                var isFound = Output.Contains(text) || Errors.Contains(text);
                if (hasEnded && !isFound)
                    Assert.Fail($"{_command} exited without printing '{text}':\n{Output}\n{Errors}");
                return isFound;
            },
            $"the output '{text}'"
        );

    /// <summary>Waits for the exit and the end of the output, which a surviving child can delay.</summary>
    public ProcessResult WaitForExit(TimeSpan? limit = null) =>
        _process.WaitForExit(limit ?? Wait.Limit)
        && Task.WaitAll([_output.Completion, _errors.Completion], limit ?? Wait.Limit)
            ? Result
            : throw TimedOut("the exit");

    /// <inheritdoc cref="WaitForExit"/>
    public async Task<ProcessResult> WaitForExitAsync(TimeSpan? limit = null)
    {
        try
        {
            await Task.WhenAll(_process.WaitForExitAsync(), _output.Completion, _errors.Completion)
                .WaitAsync(limit ?? Wait.Limit);
            return Result;
        }
        catch (TimeoutException)
        {
            throw TimedOut("the exit");
        }
    }

    /// <summary>Signals the process alone. Does nothing after its exit, when the ID may belong to another.</summary>
    public void Signal(ProcessSignal signal)
    {
        if (!HasExited)
            _ = NativeMethods.Kill(Id, signal);
    }

    /// <summary>Sends SIGTERM and waits for the exit.</summary>
    public Task<ProcessResult> StopAsync()
    {
        Signal(ProcessSignal.Terminate);
        return WaitForExitAsync();
    }

    /// <summary>Sends SIGKILL to the process alone, so that a test sees what happens to its children.</summary>
    public Task KillAsync()
    {
        Signal(ProcessSignal.Kill);
        return WaitUntilAsync(() => HasExited, "the exit");
    }

    /// <summary>Can be called twice. The output and the exit code stay readable.</summary>
    public void Dispose()
    {
        if (!HasExited)
            KillTree();
        try
        {
            Input.Close();
        }
        catch (IOException)
        {
            // Unwritten input has no reader any more.
        }
    }

    private void KillTree()
    {
        // Stopped processes start no children, so the search ends.
        Signal(ProcessSignal.Stop);
        Dictionary<int, ProcessEntry> descendants = [];
        while (ProcessEntry.DescendantsOf(Id).FindAll(entry => descendants.TryAdd(entry.Id, entry)) is [_, ..] found)
            found.ForEach(entry => _ = NativeMethods.Kill(entry.Id, ProcessSignal.Stop));

        foreach (var entry in descendants.Values.Where(entry => entry.IsRunning))
            _ = NativeMethods.Kill(entry.Id, ProcessSignal.Kill);
        Signal(ProcessSignal.Kill);

        // Not a TimeoutException: it would replace the test's own failure, and allow a rerun.
        if (!SpinWait.SpinUntil(() => HasExited && !descendants.Values.Any(entry => entry.IsRunning), Wait.Limit))
            throw new InvalidOperationException($"{_command} (process {Id}) or a descendant survived SIGKILL.");
    }

    private async Task WaitUntilAsync(Func<bool> condition, string what)
    {
        try
        {
            await Wait.UntilAsync(condition, what);
        }
        catch (TimeoutException)
        {
            throw TimedOut(what);
        }
    }

    private TimeoutException TimedOut(string what) =>
        new($"Timed out waiting for {what} of {_command}:\n{Output}\n{Errors}");
}
