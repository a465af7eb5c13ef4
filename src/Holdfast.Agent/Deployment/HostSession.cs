using System.Text;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Deployment;

/// <summary>One SSH connection to a root shell that runs the steps of <c>host.sh</c>.</summary>
/// <remarks>Steps are not cancelled halfway, so that the connection stays usable for the rollback.</remarks>
internal sealed class HostSession(SshCommand command, string[] sshOptions, string? secret, TimeProvider time)
    : IDisposable
{
    public const string LoginRefusedCode = "deploy.login-refused";

    private const string Ready = "holdfast-ready";
    private const string SudoPrompt = "holdfast-sudo:";

    // The only text that the login shell interprets. Everything else goes through standard input.
    private const string RemoteCommand =
        $"sh -c 'b=\"echo {Ready}; exec bash --norc -s\"; test \"$(id -u)\" = 0 && exec bash -c \"$b\"; "
        + $"exec sudo -S -p {SudoPrompt} bash -c \"$b\"'";

    private const int KeptCharacters = 16 << 10;
    private static readonly TimeSpan LoginLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(15);

    private readonly ChildProcess _ssh = command.Start(sshOptions, RemoteCommand, secret);
    private volatile string _errors = "";
    private string _lastGreeting = "";
    private Task _readingErrors = Task.CompletedTask;

    public bool IsLost { get; private set; }

    /// <summary>Waits for the login and for sudo, then sends the script.</summary>
    public async Task StartAsync(
        Func<CancellationToken, Task<string?>> sudoPassword,
        CancellationToken cancellationToken
    )
    {
        _readingErrors = ReadErrorsAsync(sudoPassword, cancellationToken);
        try
        {
            if (!await WaitForShellAsync().WaitAsync(LoginLimit, time, cancellationToken))
            {
                await WaitForEndAsync();
                cancellationToken.ThrowIfCancellationRequested();
                throw LoginFailure();
            }

            await using var script = typeof(HostSession).Assembly.GetManifestResourceStream("host.sh")!;
            await script.CopyToAsync(_ssh.StandardInput.BaseStream, cancellationToken);
        }
        catch (Exception error) when (error is TimeoutException or IOException)
        {
            throw command.Unreachable($"{_errors}\nthe login did not finish");
        }
    }

    /// <summary>Runs a step, given as its name and arguments. Only a lost connection throws.</summary>
    public Task<ProcessResult> RunAsync(params string[] step) => RunAsync(step, () => Task.CompletedTask);

    /// <summary>Copies a directory into the host's work directory. Cancellation ends the archive early.</summary>
    public async Task<ProcessResult> CopyAsync(string directory, CancellationToken cancellationToken)
    {
        using var tar = ChildProcess.StartTethered(new("tar", ["-C", directory, "-c", "."]));
        var errors = tar.StandardError.ReadToEndAsync(CancellationToken.None);
        var result = await RunAsync(["copy"], SendArchiveAsync);
        cancellationToken.ThrowIfCancellationRequested();
        await tar.WaitForExitAsync(cancellationToken);
        return tar.ExitCode == 0 ? result : new(tar.ExitCode, await errors, "");

        async Task SendArchiveAsync()
        {
            var buffer = new byte[1 << 20];
            int length;
            do
            {
                length = cancellationToken.IsCancellationRequested
                    ? 0
                    : await tar.StandardOutput.BaseStream.ReadAtLeastAsync(
                        buffer,
                        buffer.Length,
                        false,
                        CancellationToken.None
                    );
                await SendLineAsync($"{length}");
                await _ssh.StandardInput.BaseStream.WriteAsync(buffer.AsMemory(0, length), CancellationToken.None);
            } while (length > 0);
        }
    }

    public void Dispose() => _ssh.Dispose();

    private async Task<ProcessResult> RunAsync(string[] step, Func<Task> sendInput)
    {
        if (step.Any(word => word.Length == 0 || word.Any(char.IsWhiteSpace)))
            throw new ArgumentException($"An argument of the step {step[0]} is not one word.", nameof(step));
        try
        {
            return await ExchangeAsync().WaitAsync(StepLimit, time);
        }
        catch (Exception error) when (error is IOException or TimeoutException)
        {
            IsLost = true;
            await WaitForEndAsync();
            var cause = error is TimeoutException ? $"the step '{step[0]}' timed out" : SshCommand.LastWords(_errors);
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "deploy.connection-lost",
                $"The SSH connection to {command.Target.Host} was lost: {cause}.",
                "Check the host and the network, then deploy again."
            );
        }

        async Task<ProcessResult> ExchangeAsync()
        {
            await SendLineAsync(string.Join(' ', step));
            await sendInput();
            var output = new StringBuilder();
            while (await _ssh.StandardOutput.ReadLineAsync() is { } line)
            {
                if (line is ['=', ' ', .. var number] && int.TryParse(number, out var status))
                    return new(status, output.ToString(), "");
                if (line is ['|', ' ', .. var text] && output.AppendLine(text).Length > OutputTail.MaxLength)
                    output.Remove(0, OutputTail.MaxLength / 2);
            }

            throw new EndOfStreamException();
        }
    }

    private async Task SendLineAsync(string line)
    {
        await _ssh.StandardInput.BaseStream.WriteAsync(Encoding.UTF8.GetBytes(line + "\n"));
        await _ssh.StandardInput.BaseStream.FlushAsync();
    }

    private async Task<bool> WaitForShellAsync()
    {
        while (await _ssh.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.EndsWith(Ready, StringComparison.Ordinal))
                return true;
            _lastGreeting = line;
        }

        return false;
    }

    /// <summary>Sends the sudo password only at sudo's prompt. Sent unasked, it would reach the shell as a command.</summary>
    private async Task ReadErrorsAsync(
        Func<CancellationToken, Task<string?>> sudoPassword,
        CancellationToken cancellationToken
    )
    {
        var (buffer, answered) = (new char[1024], false);
        try
        {
            while (await _ssh.StandardError.ReadAsync(buffer, CancellationToken.None) is > 0 and var length)
            {
                var text = _errors[Math.Max(0, _errors.Length - KeptCharacters)..] + new string(buffer, 0, length);
                _errors = text.Replace(SudoPrompt, "", StringComparison.Ordinal);
                if (_errors.Length == text.Length)
                    continue;
                if (!answered && await sudoPassword(cancellationToken) is { } password)
                    await SendLineAsync(password);
                else
                    _ssh.StandardInput.Close();
                answered = true;
            }
        }
        catch (Exception error) when (error is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The session has ended; whoever waits for its output reports that.
        }
    }

    private async Task WaitForEndAsync()
    {
        var grace = TimeSpan.FromSeconds(3);
        await _ssh.WaitOrKillAsync(grace, time);
        await Task.WhenAny(_readingErrors, Task.Delay(grace, time));
    }

    private HoldfastException LoginFailure()
    {
        if (_ssh.ExitCode != SshCommand.Failed)
        {
            // nologin and forced commands give their reason on standard output.
            var reason = SshCommand.LastWords($"{_lastGreeting}\n{_errors}");
            return new(
                ErrorKind.Forbidden,
                "deploy.no-root",
                $"Cannot run bash as root through {command.Target}: {reason}.",
                reason.Contains("must have a tty", StringComparison.Ordinal)
                    ? "Log in as root, or add 'Defaults:USER !requiretty' for this account to sudoers."
                    : "Log in as root, or as an account that may run any command with sudo, and give its sudo password."
            );
        }

        return SshCommand.IsLoginRefused(_errors)
            ? new(
                ErrorKind.Forbidden,
                LoginRefusedCode,
                $"The login as {command.Target} was refused: {SshCommand.LastWords(_errors)}.",
                "Check the user name, and the password or the private key and its passphrase."
            )
            : command.Unreachable(_errors);
    }
}
