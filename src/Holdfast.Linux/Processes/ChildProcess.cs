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
    private readonly TaskCompletionSource _disposed = new();

    // Shared, because one of several concurrent calls of Process.WaitForExitAsync can miss the exit.
    private readonly Lazy<Task> _exit;

    private ChildProcess(Process process) =>
        (_process, _exit) = (process, new(() => process.WaitForExitAsync(CancellationToken.None)));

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

    /// <summary>
    /// Starts a program that the kernel kills when this process dies. It has its own session, so Ctrl-C at the terminal
    /// does not reach it. A program that cannot be executed exits with code 126 or 127.
    /// </summary>
    /// <param name="keepTerminal">Lets it prompt: it stays in this session and starts with SIGINT ignored.</param>
    /// <exception cref="Win32Exception">setpriv could not be started.</exception>
    public static ChildProcess StartTethered(ProcessSpec spec, bool keepTerminal = false)
    {
        // The shell closes the race in which this process dies before setpriv has asked for the signal.
        var exec = keepTerminal ? "trap '' INT && exec" : "exec setsid --";
        var script = $"test $PPID = {Environment.ProcessId} && {exec} \"$@\"";
        var tethered = spec with
        {
            Program = ProcessUser.Setpriv,
            Arguments = ["--pdeathsig=KILL", "--", "/bin/sh", "-c", script, "sh", spec.Program, .. spec.Arguments],
        };

        // The signal is sent when the thread that forked ends, so that thread must live as long as the child.
        var started = new TaskCompletionSource<ChildProcess>();
        new Thread(StartAndWait) { IsBackground = true, Name = "Child tether" }.Start();
        return started.Task.GetAwaiter().GetResult();

        void StartAndWait()
        {
            try
            {
                var child = Start(tethered);
                var exit = child.WaitForExitAsync(CancellationToken.None);
                started.SetResult(child);
                Task.WaitAny(exit, child._disposed.Task);
            }
            catch (Exception error)
            {
                started.TrySetException(error);
            }
        }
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
    public Task WaitForExitAsync(CancellationToken cancellationToken) => _exit.Value.WaitAsync(cancellationToken);

    /// <inheritdoc cref="WaitForExitAsync"/>
    public void WaitForExit() => _process.WaitForExit();

    /// <summary>Waits for a program that was asked to stop, and kills it after the grace period.</summary>
    public async Task WaitOrKillAsync(TimeSpan grace, TimeProvider time)
    {
        var exit = WaitForExitAsync(CancellationToken.None);
        if (!await exit.CompletesWithinAsync(grace, time))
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
        _disposed.TrySetResult();
    }
}
