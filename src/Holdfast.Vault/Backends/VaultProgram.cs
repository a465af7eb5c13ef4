using System.ComponentModel;
using System.IO.Pipes;
using Holdfast.Linux.Processes;

namespace Holdfast.Vault.Backends;

/// <summary>A running ssh or rclone. It survives Ctrl-C to release locks, and dies with Holdfast.</summary>
internal sealed class VaultProgram : IAsyncDisposable
{
    /// <summary>The time for a login with prompts: longer than the two minutes that sshd allows.</summary>
    public static readonly TimeSpan PromptTimeout = TimeSpan.FromSeconds(150);

    private const int KeptLines = 64;
    private const int QuotedLines = 4;
    private const int MaxLineLength = 500;

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    private readonly ChildProcess _process;
    private readonly TimeProvider _time;
    private readonly Queue<string> _lines = new();
    private readonly Task _exited;
    private readonly Task _errorsEnded;
    private volatile Action<string>? _onLoginMessage;
    private long _lineCount;
    private long _loginLines;

    /// <exception cref="HoldfastException"><c>vault.program-missing</c>.</exception>
    public VaultProgram(IVaultBackend backend, ProgramCommand command, VaultConnectOptions options)
    {
        (Name, _time) = (command.Name, options.Time);
        _onLoginMessage = command.CanPrompt ? options.Programs.OnLoginMessage : null;
        try
        {
            var spec = new ProcessSpec(command.Words[0], command.Words.Skip(1)) { Environment = WithoutPasswords() };
            _process = ChildProcess.StartTethered(spec, keepTerminal: command.CanPrompt);
        }
        catch (Win32Exception error)
        {
            throw ProgramErrors.Missing(backend, "setpriv", error.Message.TrimEnd('.'));
        }

        Stream = Pipes.Join(
            (PipeStream)_process.StandardOutput.BaseStream,
            (PipeStream)_process.StandardInput.BaseStream
        );
        _exited = _process.WaitForExitAsync(CancellationToken.None);
        _errorsEnded = ReadErrorsAsync();
    }

    public string Name { get; }

    /// <summary>Gets its standard input and output.</summary>
    public Stream Stream { get; }

    public bool HasExited => _exited.IsCompleted;

    /// <summary>Gets the number of messages so far, for <see cref="MessagesAfter"/>.</summary>
    public long MessageCount => Interlocked.Read(ref _lineCount);

    /// <summary>Joins the last few messages into the cause of an error.</summary>
    public static string Quote(IEnumerable<string> messages) =>
        string.Join("; ", messages.Select(line => line.TrimEnd('.')).TakeLast(QuotedLines));

    public string[] MessagesAfter(long count)
    {
        lock (_lines)
            return [.. _lines.TakeLast((int)Math.Min(_lineCount - count, KeptLines))];
    }

    /// <summary>Sets aside the login's messages, which do not explain a later failure.</summary>
    public void MarkConnected() => (_onLoginMessage, _loginLines) = (null, MessageCount);

    /// <summary>Waits briefly for the exit, and says why the output ended.</summary>
    public async Task<string> ExplainEndAsync()
    {
        await Task.WhenAll(_exited, _errorsEnded).CompletesWithinAsync(ExitTimeout, _time);
        return MessagesAfter(_loginLines) is [_, ..] messages ? Quote(messages) : $"{Name} closed the connection";
    }

    /// <summary>Says why the program did not answer its first request.</summary>
    /// <param name="timeout">The time limit, if it passed.</param>
    public async Task<HoldfastException> ExplainStartAsync(IVaultBackend backend, TimeSpan? timeout, bool isReconnect)
    {
        if (timeout is { } limit)
        {
            var silence = $"{Name} did not answer within {limit.TotalSeconds:0} seconds";
            return BackendErrors.Unreachable(backend, Quote([.. MessagesAfter(0), silence]));
        }

        var cause = await ExplainEndAsync();
        return ProgramErrors.StartFailed(backend, Name, HasExited ? _process.ExitCode : null, cause, isReconnect);
    }

    /// <summary>Closes the program's input, and ends it if it does not exit by itself.</summary>
    public async ValueTask DisposeAsync()
    {
        await Stream.DisposeAsync();
        if (!await _exited.CompletesWithinAsync(ExitTimeout, _time))
        {
            // SIGTERM first: ssh restores the terminal if it is asking for a password.
            _process.Terminate();
            await _exited.CompletesWithinAsync(ExitTimeout, _time);
        }

        _process.StandardError.Dispose();
        try
        {
            _process.Dispose();
        }
        catch (Exception error) when (error is Win32Exception or AggregateException)
        {
            // It runs as another user, after RootDrop or under sudo. The end of its input is all that can stop it.
        }
    }

    private static Dictionary<string, string?> WithoutPasswords() =>
        Environment
            .GetEnvironmentVariables()
            .Keys.Cast<string>()
            .Where(name => name.Split('_') is ["HOLDFAST" or "RESTIC", .. var words] && words.Contains("PASSWORD"))
            .ToDictionary(name => name, string? (_) => null);

    private async Task ReadErrorsAsync()
    {
        try
        {
            while (await _process.StandardError.ReadLineAsync() is { } line)
            {
                if (string.IsNullOrWhiteSpace(line))
                    continue;
                _onLoginMessage?.Invoke(line);
                lock (_lines)
                {
                    _lines.Enqueue(line[..Math.Min(line.Length, MaxLineLength)].Trim());
                    _lineCount++;
                    if (_lines.Count > KeptLines)
                        _lines.Dequeue();
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // Disposed, while another process such as a ControlPersist master still held the pipe.
        }
    }
}
