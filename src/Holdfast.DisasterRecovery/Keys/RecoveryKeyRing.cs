using System.Security.Cryptography;
using Holdfast.Agent.Trust;
using Holdfast.Linux.Files;
using Holdfast.Store.Registry;

namespace Holdfast.DisasterRecovery.Keys;

/// <summary>The private recovery keys that a user has given to one recovery. They stay in memory.</summary>
internal sealed class RecoveryKeyRing(params IReadOnlyList<RecoveryKey> keys)
{
    private readonly SortedSet<string> _used = new(StringComparer.Ordinal);

    public bool IsEmpty => keys.Count == 0;

    /// <summary>Gets the fingerprints of the keys that were needed so far.</summary>
    public IReadOnlyCollection<string> Used => _used;

    /// <exception cref="HoldfastException">Codes <c>pem.*</c>, <c>recovery-key.invalid</c>.</exception>
    public static RecoveryKeyRing Read(string path) => new(RecoveryKey.ParsePrivate(PemFile.Read(path), $"'{path}'"));

    /// <summary>Whether an error says that the right key was not given.</summary>
    public static bool IsLacking(HoldfastException error) =>
        error.Code is "recovery-key.missing" or "recovery-key.wrong";

    /// <param name="subject">What needs it, as the start of a sentence.</param>
    /// <exception cref="HoldfastException">Codes <c>recovery-key.missing</c>, <c>recovery-key.wrong</c>.</exception>
    public RecoveryKey Require(string fingerprint, string subject)
    {
        if (keys.FirstOrDefault(key => key.Fingerprint == fingerprint) is { } found)
        {
            _used.Add(fingerprint);
            return found;
        }

        var needs = $"{subject} needs the recovery key {ControlCharacters.EscapeLine(fingerprint)}";
        throw IsEmpty
            ? new HoldfastException(
                ErrorKind.Conflict,
                "recovery-key.missing",
                $"{needs}.",
                "Name the file of its private key with --recovery-key-file. 'holdfast restore' and 'holdfast export' need no key."
            )
            : new HoldfastException(
                ErrorKind.Conflict,
                "recovery-key.wrong",
                $"{needs}, but the key file has only {string.Join(", ", keys)}.",
                "A snapshot needs the key of its time. One file can hold several keys."
            );
    }

    /// <exception cref="HoldfastException">As <see cref="Require"/>, or code <c>recovery-key.damaged</c>.</exception>
    public byte[] Open(string fingerprint, SealedEnvelope envelope, string name, string subject)
    {
        try
        {
            return Require(fingerprint, subject).Open(envelope, name);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw Damaged(subject, error);
        }
    }

    /// <summary>The keys that were needed, as the content of a key file.</summary>
    public string ExportUsed() =>
        string.Concat(keys.Where(key => _used.Contains(key.Fingerprint)).Select(key => key.ExportPrivateKey()));

    public static HoldfastException Damaged(string subject, Exception? cause) =>
        new(
            ErrorKind.Conflict,
            "recovery-key.damaged",
            $"{subject} cannot be unsealed with its own recovery key: it was changed after it was sealed.",
            "Forget that snapshot to use the previous one.",
            cause
        );
}
