using System.ComponentModel;
using System.IO.Pipes;
using Holdfast.Linux.Processes;

namespace Holdfast.Sync.Remote;

/// <summary>The ssh process that runs <c>holdfast sync serve</c>. It prompts through the terminal by itself.</summary>
internal sealed class SshProcess
{
    private const string WarningPrefix = "warning: ";
    private const int KeptLines = 4;
    private const int NotExecutable = 126;
    private const int NotFound = 127;

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(3);

    private readonly ChildProcess _process;
    private readonly SshOptions _options;
    private readonly string _host;
    private readonly string _login;
    private readonly Queue<string> _lines = new();
    private readonly Task _ended;
    private volatile bool _connected;
    private bool _stopped;

    public SshProcess(SyncLocation location, SshOptions options)
    {
        (_options, _host) = (options, location.Host!);
        _login = $"{string.Join(' ', options.Shell)} {(location.User is { } user ? $"{user}@" : "")}{_host}";
        try
        {
            _process = ChildProcess.Start(new(options.Shell[0], Arguments(location, options)));
        }
        catch (Win32Exception error)
        {
            throw new HoldfastException(
                ErrorKind.NotFound,
                "sync.ssh-missing",
                $"Cannot run {options.Shell[0]}: {new Win32Exception(error.NativeErrorCode).Message}.",
                "Install the package openssh-client, or correct --rsh."
            );
        }

        Stream = Pipes.Join(
            (PipeStream)_process.StandardOutput.BaseStream,
            (PipeStream)_process.StandardInput.BaseStream
        );
        _ended = Task.WhenAll(ReadErrorsAsync(), _process.WaitForExitAsync(CancellationToken.None));
    }

    public Stream Stream { get; }

    /// <summary>The folder is not among the arguments, because the remote shell would interpret it.</summary>
    public static string[] Arguments(SyncLocation location, SshOptions options)
    {
        // ssh uses the first value of an option, so the user's come first. A terminal would corrupt the stream.
        string[] defaults = Path.GetFileName(options.Shell[0]) == "ssh" ? ["-T", "-oConnectTimeout=30"] : [];
        string[] user = location.User is { } name ? ["-l", name] : [];
        return [.. options.Shell.Skip(1), .. defaults, .. user, location.Host!, $"{options.RemoteProgram} sync serve"];
    }

    /// <summary>Forgets the login's messages, which do not explain a later failure.</summary>
    public void MarkConnected()
    {
        _connected = true;
        lock (_lines)
            _lines.Clear();
    }

    /// <summary>Says why the output ended before the greeting.</summary>
    public async Task<HoldfastException> ExplainStartFailureAsync(CancellationToken cancellationToken)
    {
        var cause = await ReadLastWordsAsync(cancellationToken) ?? "it closed the connection";
        if (_process.HasExited && _process.ExitCode is NotFound or NotExecutable)
        {
            return new(
                ErrorKind.NotFound,
                "sync.remote-missing",
                $"Cannot run '{_options.RemoteProgram}' on {_host}: {cause}.",
                "Install Holdfast there, or give its path with --remote-program."
            );
        }

        if (cause.Contains("[usage.unknown-command]", StringComparison.Ordinal))
        {
            return new(
                ErrorKind.Conflict,
                "sync.remote-too-old",
                $"Holdfast on {_host} is too old: it has no 'sync serve' command.",
                "Upgrade Holdfast there."
            );
        }

        return new(
            ErrorKind.Unavailable,
            "sync.ssh-failed",
            $"Cannot start the sync on {_host}: {cause}.",
            $"Check that '{_login} {_options.RemoteProgram} --version' works."
        );
    }

    /// <summary>Waits briefly for the exit. Returns the last messages or the exit code, if any.</summary>
    public async Task<string?> ReadLastWordsAsync(CancellationToken cancellationToken)
    {
        var hasEnded = await _ended.CompletesWithinAsync(ExitTimeout, _options.Connection.Time, cancellationToken);
        lock (_lines)
        {
            if (_lines.Count > 0)
                return string.Join("; ", _lines.Select(line => line.TrimEnd('.')));
        }

        return hasEnded && !_stopped ? $"{_options.Shell[0]} exited with code {_process.ExitCode}" : null;
    }

    /// <param name="wait">Whether to let the server exit first, so that its index is free for the next run.</param>
    public async Task StopAsync(bool wait)
    {
        if (Interlocked.Exchange(ref _stopped, true))
            return;
        await Stream.DisposeAsync();
        var exit = _process.WaitForExitAsync(CancellationToken.None);
        if (!wait || !await exit.CompletesWithinAsync(ExitTimeout, _options.Connection.Time))
        {
            // SIGTERM first: ssh restores the terminal if it is asking for a password.
            _process.Terminate();
            await _process.WaitOrKillAsync(ExitTimeout, _options.Connection.Time);
        }

        _process.StandardError.Dispose();
        _process.Dispose();
    }

    private async Task ReadErrorsAsync()
    {
        try
        {
            while (await _process.StandardError.ReadLineAsync() is { } line)
            {
                if (string.IsNullOrWhiteSpace(line))
                    continue;
                if (line.StartsWith(WarningPrefix, StringComparison.Ordinal))
                {
                    _options.OnWarning?.Invoke($"{_host}: {line[WarningPrefix.Length..]}");
                    continue;
                }

                if (!_connected)
                    _options.OnLoginMessage?.Invoke(line);
                lock (_lines)
                {
                    _lines.Enqueue(WireLimits.Shorten(line.Trim()));
                    if (_lines.Count > KeptLines)
                        _lines.Dequeue();
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // Stopped, while another process such as a ControlPersist master still held the pipe.
        }
    }
}
