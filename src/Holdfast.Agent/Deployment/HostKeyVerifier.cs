using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Deployment;

namespace Holdfast.Agent.Deployment;

/// <summary>Decides whether a host's key is trusted, before any credential is sent.</summary>
internal sealed partial class HostKeyVerifier(SshCommand ssh, DeploymentOptions options)
{
    private const string PrintFingerprints = "cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -";

    // A fingerprint may be of any of the host's keys, but a handshake shows only one.
    private static readonly string[] Algorithms =
    [
        "ssh-ed25519",
        "ecdsa-sha2-nistp256,ecdsa-sha2-nistp384,ecdsa-sha2-nistp521",
        "rsa-sha2-512,rsa-sha2-256",
    ];

    private string Host => ssh.Target.Host;

    /// <summary>Returns the key that the host presents, which proves nothing yet.</summary>
    public async Task<HostKey> ScanAsync(CancellationToken cancellationToken)
    {
        await IsKnownAsync(cancellationToken);
        return KeyOf(await FirstEntryAsync(cancellationToken));
    }

    /// <returns>A known_hosts line with the trusted key, or null if known_hosts has the key already.</returns>
    public async Task<string?> VerifyAsync(string? fingerprint, CancellationToken cancellationToken)
    {
        if (fingerprint is not null && !Fingerprint().IsMatch(fingerprint))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "deploy.host-key-invalid",
                "The host key is not a fingerprint of the form SHA256:… with 43 characters after the colon.",
                $"Print it with '{PrintFingerprints}' on the host."
            );
        }

        if (await IsKnownAsync(cancellationToken) && fingerprint is null)
            return null;

        var entry = await FirstEntryAsync(cancellationToken);
        var key = KeyOf(entry);
        if (fingerprint is null)
        {
            return options.ConfirmHostKey is { } confirm && await confirm(key, cancellationToken)
                ? entry
                : throw new HoldfastException(
                    ErrorKind.Forbidden,
                    "deploy.host-key-unknown",
                    $"The host key of {Host} is not verified. It presents the {key.Type} key {key.Fingerprint}.",
                    $"Compare it with '{PrintFingerprints}' on the host, then pass it with --host-key."
                );
        }

        if (key.Fingerprint == fingerprint)
            return entry;
        foreach (var algorithms in Algorithms.Where(list => !list.Contains(key.Type, StringComparison.Ordinal)))
        {
            var (other, _) = await ReadEntryAsync([$"-oHostKeyAlgorithms={algorithms}"], cancellationToken);
            if (other is not null && KeyOf(other).Fingerprint == fingerprint)
                return other;
        }

        throw new HoldfastException(
            ErrorKind.Forbidden,
            "deploy.host-key-mismatch",
            $"{Host} presents the {key.Type} key {key.Fingerprint}, and none with the fingerprint {fingerprint}.",
            "No credential was sent. Check the address and the fingerprint; another machine may be answering."
        );
    }

    private static HostKey KeyOf(string entry)
    {
        var fields = entry.Split(' ');
        var hash = SHA256.HashData(Convert.FromBase64String(fields[2]));
        return new(fields[1], "SHA256:" + Convert.ToBase64String(hash).TrimEnd('='));
    }

    /// <summary>Lets ssh judge, which knows hashed entries, patterns, certificates and revocations.</summary>
    private async Task<bool> IsKnownAsync(CancellationToken cancellationToken)
    {
        var result = await ssh.HandshakeAsync(["-oStrictHostKeyChecking=yes"], cancellationToken);
        if (result.ExitCode != SshCommand.Failed || SshCommand.IsLoginRefused(result.Errors))
            return true;
        if (Says("REMOTE HOST IDENTIFICATION HAS CHANGED") || Says("REVOKED HOST KEY"))
        {
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "deploy.host-key-changed",
                $"The host key of {Host} differs from its known_hosts entry on {Environment.MachineName}, or is revoked.",
                "No credential was sent. If the host was reinstalled, remove the entry with 'ssh-keygen -R'."
            );
        }

        return Says("Host key verification failed") ? false : throw ssh.Unreachable(result.Errors);

        bool Says(string text) => result.Errors.Contains(text, StringComparison.Ordinal);
    }

    private async Task<string> FirstEntryAsync(CancellationToken cancellationToken)
    {
        var (entry, errors) = await ReadEntryAsync([], cancellationToken);
        return entry ?? throw ssh.Unreachable(errors);
    }

    // Unlike ssh-keyscan, ssh follows the aliases and jump hosts of the user's configuration.
    private async Task<(string? Entry, string Errors)> ReadEntryAsync(
        string[] more,
        CancellationToken cancellationToken
    )
    {
        using var file = new UnlinkedFile(options.ScratchDirectory, "");
        var result = await ssh.HandshakeAsync(
            ["-oStrictHostKeyChecking=accept-new", .. SshCommand.KnownHostsOnlyIn(file), .. more],
            cancellationToken
        );
        return ((await File.ReadAllLinesAsync(file.Path, cancellationToken)).FirstOrDefault(), result.Errors);
    }

    [GeneratedRegex(@"^SHA256:[A-Za-z0-9+/]{43}\z")]
    private static partial Regex Fingerprint();
}
