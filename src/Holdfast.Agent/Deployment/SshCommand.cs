using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Deployment;

/// <summary>Starts the system's ssh for one host.</summary>
internal sealed class SshCommand(SshTarget target, DeploymentOptions options)
{
    /// <summary>The exit code of ssh's own errors.</summary>
    public const int Failed = 255;

    private const int NotFound = 127;

    // A shared connection would skip host key verification.
    private static readonly string[] Always =
    [
        "-T",
        "-oControlPath=none",
        "-oNoHostAuthenticationForLocalhost=no",
        "-oUpdateHostKeys=no",
        "-oCheckHostIP=no",
        "-oForwardAgent=no",
        "-oForwardX11=no",
        "-oClearAllForwardings=yes",
        "-oRemoteCommand=none",
        "-oNumberOfPasswordPrompts=1",
        "-oLogLevel=ERROR",
        "-oConnectTimeout=20",
        "-oServerAliveInterval=10",
        "-oServerAliveCountMax=3",
    ];

    public SshTarget Target => target;

    /// <summary>The options that make a file the only list of known hosts.</summary>
    public static string[] KnownHostsOnlyIn(UnlinkedFile file) =>
        [
            $"-oUserKnownHostsFile={file.Path}",
            "-oGlobalKnownHostsFile=/dev/null",
            "-oVerifyHostKeyDNS=no",
            "-oHostKeyAlias=host",
            "-oHashKnownHosts=no",
        ];

    /// <summary>ssh has no code for this, and does not translate its messages.</summary>
    public static bool IsLoginRefused(string errors) =>
        errors.Contains("Permission denied (", StringComparison.Ordinal)
        || errors.Contains("Too many authentication failures", StringComparison.Ordinal);

    /// <summary>The end of a program's output as part of a sentence.</summary>
    public static string LastWords(string output)
    {
        var lines = output.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var text = string.Join("; ", lines.TakeLast(3).Select(line => line.TrimEnd('.')));
        return text.Length == 0 ? "no reason was given" : text[Math.Max(0, text.Length - 600)..];
    }

    /// <summary>Starts ssh in its own session, where Ctrl-C does not end the connection that a rollback needs.</summary>
    public ChildProcess Start(IEnumerable<string> sshOptions, string command, string? secret)
    {
        string[] isolation = options.UseAccountSettings ? [] : ["-F", "/dev/null", "-oIdentityAgent=none"];
        var batch = secret is null ? "-oBatchMode=yes" : "-oBatchMode=no";
        return ChildProcess.StartTethered(
            new("ssh", [.. isolation, .. Always, batch, .. sshOptions, .. target.Arguments, command])
            {
                Environment = SshAskPass.EnvironmentFor(secret),
            }
        );
    }

    /// <summary>Exchanges keys with the host and offers no credential.</summary>
    public async Task<ProcessResult> HandshakeAsync(IEnumerable<string> sshOptions, CancellationToken cancellationToken)
    {
        using var ssh = Start([.. sshOptions, "-oPreferredAuthentications=none"], "true", secret: null);
        ssh.StandardInput.Close();
        var errors = new OutputTail();
        try
        {
            await Task.WhenAll(
                    errors.ReadAsync(ssh.StandardError, cancellationToken),
                    ssh.WaitForExitAsync(cancellationToken)
                )
                .WaitAsync(TimeSpan.FromMinutes(1), options.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw Unreachable("it did not answer within a minute");
        }

        return ssh.ExitCode == NotFound
            ? throw new HoldfastException(
                ErrorKind.NotFound,
                "deploy.ssh-missing",
                $"Cannot run ssh on {Environment.MachineName}.",
                "Install the package openssh-client there."
            )
            : new(ssh.ExitCode, "", errors.ToString());
    }

    public HoldfastException Unreachable(string errors) =>
        new(
            ErrorKind.Unavailable,
            "deploy.unreachable",
            $"Cannot connect to {target.Host} over SSH: {LastWords(errors)}.",
            "Check the host name, the port and that sshd is running."
        );
}
