using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Trust;
using Holdfast.Cluster;
using Holdfast.Contracts.Nodes;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Logins;

/// <summary>
/// The logins for the servers of vaults: secrets of the cluster's store, sealed with its key. Each belongs to a place, so that no change of where a vault is sends it to another server.
/// A <see cref="SealedPassword"/> is stored and found in the same way, as a login without a user whose place is its reference.
/// </summary>
/// <param name="registry">The store.</param>
/// <param name="keyNow">The key that secrets are sealed with now, and the revision of its record.</param>
internal sealed class VaultLogins(ClusterRegistry registry, Func<CancellationToken, Task<(byte[] Key, long Revision)>> keyNow)
{
    private const int Attempts = 5;
    private const int NameBytes = 16;

    /// <summary>Keeps the login of a place, or forgets it.</summary>
    /// <exception cref="HoldfastException">Codes <c>vault-login.invalid</c>, <c>store.conflict</c>.</exception>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public async Task SetAsync(string place, VaultLogin? login, CancellationToken cancellationToken)
    {
        if (!VaultPlace.TakesLogin(place)) throw Invalid("vault: only rest: and s3: vaults take server credentials.");
        if (VaultPlace.Split(place).Login is not null) throw Invalid("vault: must not contain credentials.");
        if (login is { User: null or "" } or { Password: null or "" }) throw Invalid("login: needs user and password.");
        await WriteAsync(place, login, cancellationToken);
    }

    /// <summary>Saves a vault password. A reference never gets another value, because that would destroy a password.</summary>
    /// <exception cref="HoldfastException">Codes <c>vault-login.invalid</c>, <c>vault-login.exists</c>, <c>store.conflict</c>.</exception>
    public Task SealPasswordAsync(string reference, string password, CancellationToken cancellationToken) =>
        string.IsNullOrEmpty(password) ? throw Invalid("password: is empty.") : WriteAsync(RequireReference(reference), new VaultLogin("", password), cancellationToken);

    public Task DeletePasswordAsync(string reference, CancellationToken cancellationToken) => WriteAsync(RequireReference(reference), null, cancellationToken);

    private static string RequireReference(string reference) => SealedPassword.IsReference(reference) ? reference : throw Invalid("reference: must be sealed:ID.");

    private async Task WriteAsync(string place, VaultLogin? login, CancellationToken cancellationToken)
    {
        var name = NameOf(place);
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            var (key, revision) = await keyNow(cancellationToken);
            var present = await registry.FindAsync(RegistryKeys.Secrets + name, RegistryJson.Default.SealedSecret, cancellationToken);
            if (present is null && login is null) return;
            if (present is not null && login is not null && SealedPassword.IsReference(place))
                throw new HoldfastException(ErrorKind.Conflict, "vault-login.exists", $"The reference {place} is already in use.", "Choose another reference.");
            var value = login is null ? default(ReadOnlyMemory<byte>?) : NodeKeys.SealedRecord(key, JsonSerializer.SerializeToUtf8Bytes(login, ApiJson.Default.VaultLogin), name);
            // A key that is rotated at this moment would not open it.
            var outcome = await registry.Store.CommitAsync(new([new(RegistryKeys.Secrets + name, present?.Revision ?? 0), new(RegistryKeys.ClusterKey, revision)], [new(RegistryKeys.Secrets + name, value)]), cancellationToken);
            if (outcome is CommitOutcome.Committed) return;
            if (outcome is CommitOutcome.Unknown unknown) throw new StoreUnavailableException($"The credentials may or may not have been saved: {unknown.Reason}");
        }

        throw new HoldfastException(ErrorKind.Conflict, "store.conflict", "The record was modified concurrently.", "Try again.");
    }

    /// <summary>The logins that are known of some places, by those.</summary>
    /// <exception cref="HoldfastException">Code <c>vault-login.sealed</c>.</exception>
    /// <exception cref="StoreUnavailableException">The store cannot be asked.</exception>
    public async Task<ImmutableSortedDictionary<string, VaultLogin>> FindAsync(IEnumerable<string> places, CancellationToken cancellationToken)
    {
        var found = ImmutableSortedDictionary.CreateBuilder<string, VaultLogin>(StringComparer.Ordinal);
        foreach (var place in places.Where(place => VaultPlace.IsOnServer(place) || SealedPassword.IsReference(place)).Distinct())
        {
            var name = NameOf(place);
            if (await registry.FindAsync(RegistryKeys.Secrets + name, RegistryJson.Default.SealedSecret, cancellationToken) is not { } secret) continue;
            try
            {
                found[place] = JsonSerializer.Deserialize(NodeKeys.Open((await keyNow(cancellationToken)).Key, secret.Value, name), ApiJson.Default.VaultLogin)!;
            }
            catch (CryptographicException exception)
            {
                throw new HoldfastException(ErrorKind.Conflict, "vault-login.sealed", $"The credentials for {place} are encrypted with a different cluster key.", "Enter them again with 'holdfast vault set' or in the console.", exception);
            }
        }

        return found.ToImmutable();
    }

    // A place may be longer than a key, and says more than everybody has to know who lists keys.
    private static string NameOf(string place) => SealedPassword.IsReference(place) ? "vault-password-" + SealedPassword.IdOf(place) : "vault-login-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place.TrimEnd('/'))).AsSpan(0, NameBytes));

    private static HoldfastException Invalid(string message) => new(ErrorKind.Invalid, "vault-login.invalid", message, "Nothing was changed.");
}
