namespace Holdfast.Vault.Backends;

/// <summary>Classifies the failure of ssh or rclone to start. Their exit codes do not tell the causes apart.</summary>
/// <remarks>No error here is NotFound or Conflict, which callers take for lost data.</remarks>
internal static class ProgramErrors
{
    private const int NotExecutable = 126;
    private const int NotFound = 127;
    private const int SshFailed = 255;

    /// <param name="exitCode">Null if the program is still running.</param>
    /// <param name="cause">Its last messages.</param>
    /// <param name="isReconnect">Whether the same command has worked before.</param>
    public static HoldfastException StartFailed(
        IVaultBackend backend,
        string program,
        int? exitCode,
        string cause,
        bool isReconnect
    )
    {
        if (exitCode is NotFound or NotExecutable)
            return Missing(backend, program, cause);
        if (Mentions(cause, "Host key verification failed"))
        {
            return new(
                ErrorKind.Forbidden,
                "vault.untrusted",
                $"The SSH host key of the vault {backend.Location} is unknown or has changed: {cause}.",
                $"Verify the host key and add it to the known_hosts file of {Account}."
            );
        }

        if (Mentions(cause, "Permission denied (", "Too many authentication failures"))
        {
            return new(
                ErrorKind.Forbidden,
                "vault.login-refused",
                $"The SSH server of the vault {backend.Location} refused the login: {cause}.",
                $"Authorize an SSH key of {Account} on the server. Unattended runs cannot enter a passphrase."
            );
        }

        if (Mentions(cause, "subsystem request failed"))
            return NotSftp(backend, cause);

        var isMisconfigured = Mentions(cause, "bad configuration option", "Bad owner or", "usage:", "user config file");
        if (isReconnect || exitCode is null || (exitCode == SshFailed && !isMisconfigured))
            return BackendErrors.Unreachable(backend, cause);
        return new(
            ErrorKind.Unavailable,
            "vault.program-failed",
            $"{program} could not open the vault {backend.Location}: {cause}.",
            $"Check the location, the -o options and the {program} configuration of {Account}."
        );
    }

    public static HoldfastException NotSftp(IVaultBackend backend, string cause) =>
        new(
            ErrorKind.Invalid,
            "vault.not-spoken",
            $"The server of the vault {backend.Location} did not start an SFTP session: {cause}.",
            "Enable SFTP on the server, and make sure that the account's login scripts print nothing."
        );

    public static HoldfastException Missing(IVaultBackend backend, string program, string cause) =>
        new(
            ErrorKind.Invalid,
            "vault.program-missing",
            $"A program that the vault {backend.Location} needs cannot be run: {cause}.",
            program switch
            {
                "ssh" when !Mentions(cause, "rclone") => "Install the package openssh-client.",
                "ssh" or "rclone" => "Install the package rclone.",
                "setpriv" => "Install the package util-linux.",
                _ => "Correct -o sftp.command or -o rclone.program.",
            }
        );

    public static bool Mentions(string text, params string[] phrases) =>
        phrases.Any(phrase => text.Contains(phrase, StringComparison.OrdinalIgnoreCase));

    private static string Account => $"{Environment.UserName} on {Environment.MachineName}";
}
