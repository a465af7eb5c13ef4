using System.Security.Cryptography;
using System.Text;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Trust;

/// <summary>Named secrets in the cluster store, encrypted with the cluster key.</summary>
/// <param name="registry">The store.</param>
/// <param name="currentKey">The cluster key and the revision of its record.</param>
internal sealed class SealedSecrets(
    ClusterRegistry registry,
    Func<CancellationToken, Task<(byte[] Key, long Revision)>> currentKey
)
{
    private const int Attempts = 5;

    // The list must fit into an environment variable.
    private const int MaxAppended = 400;

    /// <summary>Saves a secret, or deletes it if the value is null.</summary>
    /// <exception cref="HoldfastException">Code <c>store.conflict</c>.</exception>
    /// <exception cref="StoreUnavailableException">The outcome is unknown.</exception>
    public async Task SetAsync(string name, string? value, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            var (key, revision) = await currentKey(cancellationToken);
            var record = value is null
                ? default(ReadOnlyMemory<byte>?)
                : NodeKeys.SealedRecord(key, Encoding.UTF8.GetBytes(value), name);

            // The comparison fails if the key is rotated meanwhile; the new key would not open this record.
            var outcome = await registry.Store.CommitAsync(
                new([new(RegistryKeys.ClusterKey, revision)], [new(RegistryKeys.Secrets + name, record)]),
                cancellationToken
            );
            if (outcome is CommitOutcome.Committed)
                return;
            if (outcome is CommitOutcome.Unknown unknown)
                throw new StoreUnavailableException($"The secret may or may not have been saved: {unknown.Reason}");
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "store.conflict",
            "The cluster key was changed while the secret was being saved.",
            "Try again."
        );
    }

    /// <summary>Returns a random secret that is generated once and never replaced.</summary>
    /// <exception cref="HoldfastException">Codes <c>store.conflict</c>, <c>secret.sealed</c>.</exception>
    public async Task<string> GetOrCreateAsync(string name, CancellationToken cancellationToken)
    {
        var path = RegistryKeys.Secrets + name;
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            if (await FindAsync(name, cancellationToken) is { } secret)
                return secret;
            var (key, revision) = await currentKey(cancellationToken);
            var value = Encoding.UTF8.GetBytes(RandomNumberGenerator.GetHexString(64, lowercase: true));

            // The outcome does not matter: only what the next read finds in the store is used.
            await registry.Store.CommitAsync(
                new(
                    [new(path, 0), new(RegistryKeys.ClusterKey, revision)],
                    [new(path, NodeKeys.SealedRecord(key, value, name))]
                ),
                cancellationToken
            );
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "store.conflict",
            $"Secret {name} was not saved.",
            "Try again."
        );
    }

    /// <summary>Adds a random value to a secret that is a comma-separated list, and returns that value.</summary>
    /// <exception cref="HoldfastException">Codes <c>store.conflict</c>, <c>secret.sealed</c>.</exception>
    public async Task<string> AppendRandomAsync(string name, CancellationToken cancellationToken)
    {
        var (path, value) = (RegistryKeys.Secrets + name, RandomNumberGenerator.GetHexString(64, lowercase: true));
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            // The revision is read before the list, so that a concurrent addition is never overwritten.
            var stored = await registry.FindAsync(path, RegistryJson.Default.SealedSecret, cancellationToken);
            var list = await GetOrCreateAsync(name, cancellationToken);
            if (list.Contains(value, StringComparison.Ordinal))
                return value;
            if (list.AsSpan().Count(',') >= MaxAppended)
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "secret.invalid",
                    $"Secret {name} was rotated {MaxAppended} times, which is the limit."
                );
            var (key, revision) = await currentKey(cancellationToken);
            await registry.Store.CommitAsync(
                new(
                    [new(path, stored?.Revision ?? 0), new(RegistryKeys.ClusterKey, revision)],
                    [new(path, NodeKeys.SealedRecord(key, Encoding.UTF8.GetBytes($"{list},{value}"), name))]
                ),
                cancellationToken
            );
        }

        throw new HoldfastException(
            ErrorKind.Conflict,
            "store.conflict",
            $"Secret {name} was not saved.",
            "Try again."
        );
    }

    /// <summary>Decrypts a secret; null if there is none.</summary>
    /// <exception cref="HoldfastException">Code <c>secret.sealed</c>.</exception>
    public async Task<string?> FindAsync(string name, CancellationToken cancellationToken)
    {
        var stored = await registry.FindAsync(
            RegistryKeys.Secrets + name,
            RegistryJson.Default.SealedSecret,
            cancellationToken
        );
        if (stored is not { } secret)
            return null;
        try
        {
            var (key, _) = await currentKey(cancellationToken);
            return Encoding.UTF8.GetString(NodeKeys.Open(key, secret.Value, name));
        }
        catch (CryptographicException error)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "secret.sealed",
                $"Secret {name} is encrypted with a different cluster key.",
                "Enter it again.",
                error
            );
        }
    }
}
