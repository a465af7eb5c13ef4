using System.Text.Json.Nodes;
using Holdfast.Linux.Processes;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.Qemu;

/// <summary>A QEMU program that dies with this process and speaks QMP on its standard input and output.</summary>
public sealed class QemuProcess : IAsyncDisposable
{
    private const int QuotedLines = 3;
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(30);

    private readonly QemuProgram _program;
    private readonly ChildProcess _child;
    private readonly TimeProvider _time;
    private readonly OutputTail _errors = new();
    private readonly QmpClient _qmp;
    private int _isDisposed;

    private QemuProcess(QemuProgram program, ChildProcess child, TimeProvider time)
    {
        (_program, _child, _time) = (program, child, time);
        _qmp = new(child.StandardOutput, child.StandardInput, (name, data) => EventReceived?.Invoke(name, data));
        Exited = WaitForExitAsync();
    }

    /// <summary>Occurs with the name and data of each QMP event. A handler must not block or throw.</summary>
    public event Action<string, JsonNode?>? EventReceived;

    public int Id => _child.Id;

    /// <summary>Gets the exit code, once the program has exited for any reason and its events were delivered.</summary>
    public Task<int> Exited { get; }

    /// <summary>Starts the program and waits until it accepts commands.</summary>
    /// <param name="arguments">They must put a QMP monitor on standard input and output.</param>
    /// <exception cref="HoldfastException"><c>qemu.missing</c> or <c>qemu.exited</c>.</exception>
    public static async Task<QemuProcess> StartAsync(
        QemuProgram program,
        IEnumerable<string> arguments,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var process = new QemuProcess(program, program.Start(arguments), time);
        try
        {
            await process.ExecuteAsync("qmp_capabilities", null, cancellationToken);
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a QMP command and returns its result. Cancellation ends only the wait.</summary>
    /// <exception cref="HoldfastException"><c>qemu.command-failed</c> or <c>qemu.exited</c>.</exception>
    public async Task<JsonNode?> ExecuteAsync(
        string command,
        JsonObject? arguments,
        CancellationToken cancellationToken
    )
    {
        if (await _qmp.SendAsync(command, arguments).WaitAsync(cancellationToken) is not { } reply)
        {
            await Exited.WaitAsync(cancellationToken);
            throw ExitError();
        }

        return reply["error"] is { } error ? throw CommandFailed(command, (string?)error["desc"]) : reply["return"];
    }

    /// <summary>Describes an unexpected exit. Call it after <see cref="Exited"/> has completed.</summary>
    public HoldfastException ExitError()
    {
        var lines = _errors.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(QuotedLines);
        var cause =
            Exited.Result > 128 ? $"was killed by signal {Exited.Result - 128}" : $"exited with code {Exited.Result}";
        return new(
            ErrorKind.Unavailable,
            "qemu.exited",
            $"{_program.Name} {cause}: {string.Join(' ', lines)}".TrimEnd(' ', ':', '.') + ".",
            "Fix the cause and run the command again. Flushed writes are kept."
        );
    }

    /// <summary>Sends SIGTERM, on which QEMU flushes its disks, and kills it if it has not exited in 30 s.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
            return;
        _child.Terminate();
        await _child.WaitOrKillAsync(StopLimit, _time);
        await Exited;
        _child.Dispose();
    }

    private HoldfastException CommandFailed(string command, string? cause) =>
        new(ErrorKind.Unavailable, "qemu.command-failed", $"{_program.Name} failed in {command}: {cause}.");

    private async Task<int> WaitForExitAsync()
    {
        await _errors.ReadAsync(_child.StandardError, CancellationToken.None);
        await _qmp.Ended;
        await _child.WaitForExitAsync(CancellationToken.None);
        return _child.ExitCode;
    }
}
