using System.ComponentModel;
using System.Diagnostics;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Processes;

/// <summary>A running program whose pipes the caller drives. Prefer <see cref="ProcessRunner"/>.</summary>
/// <remarks>
/// This covers what CliWrap cannot do: a dialogue over the pipes, output as a stream that the caller pulls, SIGTERM
/// (it sends SIGINT), and an exit that is reported while a daemon started by the program still holds the pipes.
/// </remarks>
public sealed class ChildProcess : IDisposable
{
    private const int SignalTerminate = 15;

    private readonly Process _process;

    private ChildProcess(Process process) => _process = process;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Gets the input. The kernel closes it when this process dies, which a child can wait for.</summary>
    public StreamWriter StandardInput => _process.StandardInput;

    public StreamReader StandardOutput => _process.StandardOutput;

    public StreamReader StandardError => _process.StandardError;

    /// <summary>Starts a program with a pipe for each standard stream that it does not inherit.</summary>
    /// <exception cref="Win32Exception">It could not be started; the native error code is the errno.</exception>
    public static ChildProcess Start(ProcessSpec spec, bool inheritInput = false, bool inheritError = false)
    {
        var start = new ProcessStartInfo
        {
            RedirectStandardInput = !inheritInput,
            RedirectStandardOutput = true,
            RedirectStandardError = !inheritError,
        };
        spec.ApplyTo(start);
        return new(Process.Start(start)!);
    }

    /// <summary>Passes on each line of output and error, from two threads, until both pipes end.</summary>
    public Task ReadLinesAsync(Action<string> onLine)
    {
        return Task.WhenAll(ReadAsync(StandardOutput), ReadAsync(StandardError));

        async Task ReadAsync(StreamReader reader)
        {
            while (await reader.ReadLineAsync() is { } line)
                onLine(line);
        }
    }

    /// <summary>Waits for the program, not for the end of its output. Cancellation leaves it running.</summary>
    public Task WaitForExitAsync(CancellationToken cancellationToken) => _process.WaitForExitAsync(cancellationToken);

    /// <inheritdoc cref="WaitForExitAsync"/>
    public void WaitForExit() => _process.WaitForExit();

    /// <summary>Waits for a program that was asked to stop, and kills it after the grace period.</summary>
    public async Task WaitOrKillAsync(TimeSpan grace, TimeProvider time)
    {
        var exit = WaitForExitAsync(CancellationToken.None);
        try
        {
            await exit.WaitAsync(grace, time);
        }
        catch (TimeoutException)
        {
            Kill();
            await exit;
        }
    }

    /// <summary>Sends SIGTERM to the program alone, unless it has exited and its id may have been reused.</summary>
    public void Terminate()
    {
        if (!HasExited)
            _ = LibC.kill(Id, SignalTerminate);
    }

    /// <summary>Sends SIGKILL to the program and its descendants, unless it has exited.</summary>
    public void Kill()
    {
        if (!HasExited)
            _process.Kill(entireProcessTree: true);
    }

    /// <summary>Kills the program if it is still running.</summary>
    public void Dispose()
    {
        using (_process)
            Kill();
    }
}
