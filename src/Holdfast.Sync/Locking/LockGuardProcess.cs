using System.Globalization;
using System.Text;
using Holdfast.Linux.Notify;
using Holdfast.Linux.Processes;

namespace Holdfast.Sync.Locking;

/// <summary>Enforces locks in a tree through a child process, so that no open depends on this one.</summary>
public sealed class LockGuardProcess : ILockPeer, IAsyncDisposable
{
    // The shell restarts a guard that was killed, on the same pipes. The newline ends a line that was cut short, and
    // fails once this process is gone.
    private const string Supervisor = "until \"$@\"; do sleep 1; echo || exit; done";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly FrameQueue _toGuard = new();
    private readonly LockGuardOptions _options;
    private readonly ChildProcess _child;
    private readonly LockRelay _relay;
    private readonly WriterLookup _writers;
    private readonly Task _reading;

    private LockGuardProcess(LockGuardOptions options, ChildProcess child)
    {
        (_options, _child) = (options, child);
        _relay = new(message => _toGuard.Add((byte[])[.. message.Encode(), (byte)'\n']));
        _writers = new(
            options.FindWriter ?? ((device, inode, _) => Task.FromResult(FileWriter.Find(device, inode))),
            _relay.Send
        );
        _ = _writers.RunAsync(_stop.Token);
        _ = WriteAsync();
        _reading = ReadAsync();
    }

    /// <exception cref="HoldfastException"><c>sync.locking-unavailable</c>.</exception>
    public static async Task<LockGuardProcess> StartAsync(LockGuardOptions options, CancellationToken cancellationToken)
    {
        options = options with { Root = Path.GetFullPath(options.Root) };
        if (LockSupport.FindProblem(options.Root) is { } problem)
            throw LockErrors.Unavailable(options.Root, problem);

        string[] command =
        [
            Environment.ProcessPath!,
            .. Path.GetFileName(Environment.ProcessPath) == "dotnet" ? Environment.GetCommandLineArgs()[..1] : [],
            "sync",
            "lock-guard",
            .. options.ExcludesIgnoringCase.Select(pattern => $"--iexclude={pattern}"),
            "--",
            options.Root,
            Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
            .. options.Excludes,
        ];
        var spec = new ProcessSpec("/bin/sh", ["-c", Supervisor, "sh", .. command]) { WorkingDirectory = "/" };
        var guard = new LockGuardProcess(options, ChildProcess.Start(spec, inheritError: true));
        try
        {
            await guard._ready.Task.WaitAsync(StartTimeout, TimeProvider.System, cancellationToken);
            return guard;
        }
        catch (Exception error)
        {
            await guard.DisposeAsync();
            if (error is TimeoutException)
                throw LockErrors.Unavailable(options.Root, "the lock guard did not start");
            throw;
        }
    }

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ExchangeAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> incoming,
        CancellationToken cancellationToken
    ) => _reading.IsCompleted ? throw LockErrors.NotEnabled() : _relay.ExchangeAsync(incoming, cancellationToken);

    /// <summary>Closes the guard's input, which ends it, and waits until it has let go of the tree.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
            return;
        await _stop.CancelAsync();
        _toGuard.End();
        await Task.WhenAny(_child.WaitForExitAsync(default), Task.Delay(StopTimeout, TimeProvider.System, default));
        _child.Dispose();
        _stop.Dispose();
    }

    private async Task WriteAsync()
    {
        try
        {
            await using var input = _child.StandardInput.BaseStream;
            await foreach (var line in _toGuard.ReadAllAsync(CancellationToken.None))
                await input.WriteAsync(line);
        }
        catch (IOException)
        {
            // The guard has exited, which the reader reports.
        }
    }

    private async Task ReadAsync()
    {
        while (await _child.StandardOutput.ReadLineAsync() is { } line)
        {
            switch (LockMessage.Decode(Encoding.UTF8.GetBytes(line)))
            {
                case { Kind: MessageKind.Ready }:
                    if (!_ready.TrySetResult())
                        Warn("The lock guard was restarted. Locks were not enforced in the meantime.");
                    break;
                case { Kind: MessageKind.Failed, Text: { } cause }:
                    if (!_ready.TrySetException(LockErrors.Unavailable(_options.Root, cause)))
                        Warn($"Locking has stopped: {cause}.");
                    break;
                case { Kind: MessageKind.Warning, Text: { } text }:
                    Warn(text);
                    break;
                case { } message:
                    _relay.Send(message);
                    _writers.Observe(message);
                    break;
            }
        }

        _ready.TrySetException(LockErrors.Unavailable(_options.Root, "the lock guard exited"));
        _relay.End();
    }

    private void Warn(string text) => _options.Warn?.Invoke($"{_options.Root}: {text}");
}
