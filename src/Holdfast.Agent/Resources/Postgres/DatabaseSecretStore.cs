using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres;

/// <summary>
/// Keeps each database's secrets under <c>secrets/postgresql.{role}</c>, sealed with the cluster key. They outlive the
/// role, as its data directories do.
/// </summary>
/// <param name="currentKey">Returns the cluster key and the revision of its record.</param>
internal sealed class DatabaseSecretStore(
    ClusterRegistry registry,
    Func<CancellationToken, Task<(byte[] Key, long Revision)>> currentKey,
    TimeProvider time
)
{
    private const int Attempts = 5;

    /// <summary>Returns a database's secrets, and creates them if it has none. Concurrent callers get the same ones.</summary>
    /// <exception cref="StoreUnavailableException">The store is unreachable.</exception>
    public async Task<DatabaseSecrets> GetOrCreateAsync(RoleName role, CancellationToken cancellationToken) =>
        (await UpdateAsync(role, secrets => secrets, cancellationToken)).Value;

    /// <summary>Changes a database's secrets, and returns them with their revision.</summary>
    /// <exception cref="StoreUnavailableException">The store is unreachable.</exception>
    public async Task<Versioned<DatabaseSecrets>> UpdateAsync(
        RoleName role,
        Func<DatabaseSecrets, DatabaseSecrets> change,
        CancellationToken cancellationToken
    )
    {
        var name = NameOf(role);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var present = await ReadAsync(role, cancellationToken);
            var secrets = change(present?.Value ?? DatabaseSecrets.Generate(role, time.GetUtcNow()));
            if (secrets == present?.Value)
                return present.Value;

            var (key, keyRevision) = await currentKey(cancellationToken);
            var plain = JsonSerializer.SerializeToUtf8Bytes(secrets, DatabaseSecretsJson.Default.DatabaseSecrets);
            var outcome = await registry.Store.CommitAsync(
                new(
                    [
                        new(RegistryKeys.Secrets + name, present?.Revision ?? 0),
                        new(RegistryKeys.ClusterKey, keyRevision),
                    ],
                    [new(RegistryKeys.Secrets + name, NodeKeys.SealedRecord(key, plain, name))]
                ),
                cancellationToken
            );
            if (outcome is CommitOutcome.Committed committed)
                return new(secrets, committed.Revision);
        }

        throw new StoreUnavailableException($"The credentials of database {role.Role} could not be saved.");
    }

    /// <summary>Returns a database's secrets; null if none were created.</summary>
    /// <exception cref="HoldfastException">Code <c>database.credentials-sealed</c>.</exception>
    /// <exception cref="StoreUnavailableException">The store is unreachable.</exception>
    public async Task<DatabaseSecrets?> FindAsync(RoleName role, CancellationToken cancellationToken) =>
        (await ReadAsync(role, cancellationToken))?.Value;

    private async Task<Versioned<DatabaseSecrets>?> ReadAsync(RoleName role, CancellationToken cancellationToken)
    {
        var name = NameOf(role);
        for (var attempt = 1; ; attempt++)
        {
            var found = await registry.FindAsync(
                RegistryKeys.Secrets + name,
                RegistryJson.Default.SealedSecret,
                cancellationToken
            );
            if (found is not { } secret)
                return null;

            try
            {
                var plain = NodeKeys.Open((await currentKey(cancellationToken)).Key, secret.Value, name);
                return new(
                    JsonSerializer.Deserialize(plain, DatabaseSecretsJson.Default.DatabaseSecrets)!,
                    secret.Revision
                );
            }
            catch (CryptographicException) when (attempt < Attempts)
            {
                // The cluster key may have been rotated between the two reads.
            }
            catch (CryptographicException exception)
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "database.credentials-sealed",
                    $"The credentials of database {role.Role} are encrypted with a different cluster key.",
                    "Restore the cluster configuration together with its key.",
                    exception
                );
            }
        }
    }

    private static string NameOf(RoleName role) => $"postgresql.{role.Role}";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(DatabaseSecrets))]
internal sealed partial class DatabaseSecretsJson : JsonSerializerContext;
