using Holdfast.Contracts.Deployment;

namespace Holdfast.Agent.Deployment;

/// <summary>Opens sessions on a verified host. It remembers what the user typed, so that a rollback can reconnect.</summary>
/// <param name="pinnedKey">The result of <see cref="HostKeyVerifier.VerifyAsync"/>.</param>
internal sealed class HostLogin(SshCommand ssh, string? pinnedKey, DeployRequest request, DeploymentOptions options)
{
    private string? _password = request.Password;
    private string? _sudoPassword = request.SudoPassword;

    public async Task<HostSession> OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await TryAsync(cancellationToken);
        }
        catch (HoldfastException error)
            when (error.Code == HostSession.LoginRefusedCode && _password is null && options.AskSecret is { } ask)
        {
            var prompt = request.PrivateKey is null
                ? $"Password for {ssh.Target}: "
                : "Passphrase of the private key: ";
            _password = await ask(prompt, cancellationToken);
            if (string.IsNullOrEmpty(_password))
                throw;
            return await TryAsync(cancellationToken);
        }
    }

    private async Task<HostSession> TryAsync(CancellationToken cancellationToken)
    {
        using var knownHosts = pinnedKey is null ? null : new UnlinkedFile(options.ScratchDirectory, pinnedKey + "\n");
        using var key = request.PrivateKey is { } text
            ? new UnlinkedFile(options.ScratchDirectory, text.ReplaceLineEndings("\n").Trim() + "\n")
            : null;

        // One method at a time, so that a key's passphrase is never sent to the host as a password.
        string[] method =
            key is not null ? ["-oPreferredAuthentications=publickey", "-oIdentitiesOnly=yes", "-i", key.Path]
            : _password is not null ? ["-oPreferredAuthentications=password,keyboard-interactive"]
            : [];
        string[] trust = knownHosts is null ? [] : SshCommand.KnownHostsOnlyIn(knownHosts);
        var session = new HostSession(
            ssh,
            ["-oStrictHostKeyChecking=yes", .. trust, .. method],
            _password,
            options.Time
        );
        try
        {
            await session.StartAsync(SudoPasswordAsync, cancellationToken);
            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    private async Task<string?> SudoPasswordAsync(CancellationToken cancellationToken)
    {
        _sudoPassword ??= request.PrivateKey is null ? _password : null;
        if (_sudoPassword is null && options.AskSecret is { } ask)
            _sudoPassword = await ask($"sudo password for {ssh.Target}: ", cancellationToken);
        return _sudoPassword;
    }
}
