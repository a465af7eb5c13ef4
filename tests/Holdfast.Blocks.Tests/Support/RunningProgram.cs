using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Holdfast.Blocks.Tests.Support;

internal sealed record ProgramResult(int ExitCode, string Output, string Errors)
{
    /// <summary>Returns the output of a program that must have succeeded.</summary>
    public string Succeeded()
    {
        Assert.True(ExitCode == 0, $"Exit code {ExitCode}:\n{Output}\n{Errors}");
        return Output;
    }

    public void FailedWith(string code) =>
        Assert.True(ExitCode != 0 && Errors.Contains(code), $"Expected {code}, got {ExitCode}:\n{Output}\n{Errors}");
}

/// <summary>A child process whose output can be read while it runs.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly Task _reading;

    public RunningProgram(string file, IEnumerable<string> arguments, IDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(file, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        _process = Process.Start(start)!;
        _process.StandardInput.Close();
        _reading = Task.WhenAll(
            CopyAsync(_process.StandardOutput, _output),
            CopyAsync(_process.StandardError, _errors)
        );
    }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public string Output => Read(_output);

    public string Errors => Read(_errors);

    /// <summary>Waits until the program has printed a text. Fails if it exits first.</summary>
    public Task PrintedAsync(string text) =>
        Wait.UntilAsync(
            () =>
            {
                var hasEnded = _reading.IsCompleted;
                var found = Output.Contains(text) || Errors.Contains(text);
                Assert.True(found || !hasEnded, $"Exited without printing '{text}':\n{Output}\n{Errors}");
                return found;
            },
            $"the output '{text}'"
        );

    public async Task<ProgramResult> EndedAsync()
    {
        await Task.WhenAll(_process.WaitForExitAsync(), _reading).WaitAsync(Wait.Limit);
        return new(_process.ExitCode, Output, Errors);
    }

    /// <summary>Sends SIGTERM and waits for the exit.</summary>
    public async Task<ProgramResult> StopAsync()
    {
        using var kill = Process.Start("kill", ["-TERM", Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
        return await EndedAsync();
    }

    /// <summary>Sends SIGKILL to the program alone, so that a test sees what happens to its children.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync().WaitAsync(Wait.Limit);
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit(Wait.Limit);
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
            return text.ToString();
    }

    private static async Task CopyAsync(StreamReader from, StringBuilder to)
    {
        var buffer = new char[4096];
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            lock (to)
                to.Append(buffer, 0, count);
        }
    }
}
