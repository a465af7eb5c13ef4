using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Agent.Features;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Secrets;
using Holdfast.Store.Registry;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Secrets;

/// <summary>Stores the secrets that environment variables refer to, and decrypts them for this node's programs.</summary>
internal sealed class SecretFeature(NodeContext node, SealedSecrets store) : IAgentFeature
{
    private const int MaxSecrets = 500;

    private ClusterView View =>
        node.Feed.Current?.View
        ?? throw new Store.StoreUnavailableException("This node has not read the cluster store yet.");

    public void MapEndpoints(NodeRoutes routes)
    {
        routes.Map(SecretApi.List, _ => List(View));
        routes.Map(SecretApi.Put, (http, secret) => PutAsync(Part(http, "name"), secret.Value, http.RequestAborted));
        routes.Map(SecretApi.Open, http => FindAsync(Part(http, "name"), http.RequestAborted));
        routes.Map(SecretApi.Delete, http => DeleteAsync(Part(http, "name"), http.RequestAborted));
    }

    /// <inheritdoc cref="Resources.OpenSecret"/>
    public async Task<string?> OpenAsync(string name, CancellationToken cancellationToken)
    {
        if (name == Resources.Vaults.FleetServerType.SecretName)
            return await store.GetOrCreateAsync(name, cancellationToken);
        var key = RegistryKeys.EnvironmentSecretPrefix + name;
        try
        {
            if (View.EnvironmentSecrets.TryGetValue(name, out var record))
            {
                var secret = RegistryJson.Decode(record.AsMemory(), RegistryJson.Default.SealedSecret);
                return Encoding.UTF8.GetString(NodeKeys.Open(node.Local.SealingKey, secret, key));
            }
        }
        catch (Exception error) when (error is CryptographicException or JsonException)
        {
            // The cluster key has just been rotated; the store has the new one.
        }

        return await store.FindAsync(key, cancellationToken);
    }

    private static SecretList List(ClusterView view) =>
        new([
            .. view
                .EnvironmentSecrets.Keys.Order(StringComparer.Ordinal)
                .Select(name => new SecretInfo(name, UsersOf(view, name))),
        ]);

    private static string[] UsersOf(ClusterView view, string name) =>
        [
            .. from role in view.Roles.Values
            where role.Value.Resources.SelectMany(EnvironmentValues.ReferencesOf).Any(use => use.Secret == name)
            select role.Value.Name.Value,
        ];

    private static HoldfastException Invalid(string message) =>
        new(ErrorKind.Invalid, "secret.invalid", message, "Nothing was changed.");

    private async Task<ManagementSecret> FindAsync(string name, CancellationToken cancellationToken)
    {
        var key = RegistryKeys.EnvironmentSecretPrefix + EntityName.Require(name, "secret");
        return new(await store.FindAsync(key, cancellationToken));
    }

    private async Task<string> PutAsync(string name, string? value, CancellationToken cancellationToken)
    {
        EntityName.Require(name, "secret");
        if (string.IsNullOrEmpty(value) || value.Contains('\0', StringComparison.Ordinal))
            throw Invalid($"The value of secret {name} is empty or contains a NUL character.");
        if (Encoding.UTF8.GetByteCount(value) > SecretValue.MaxBytes)
            throw Invalid($"The value of secret {name} is longer than {SecretValue.MaxBytes} bytes.");
        if (value.Contains(SecretText.Masked, StringComparison.Ordinal))
            throw Invalid($"The value of secret {name} {SecretText.MaskedValueProblem}");
        await node.Feed.RefreshAsync(cancellationToken);
        var exists = View.EnvironmentSecrets.ContainsKey(name);
        if (!exists && View.EnvironmentSecrets.Count >= MaxSecrets)
            throw Invalid($"The cluster already has {MaxSecrets} secrets, which is the limit.");

        await store.SetAsync(RegistryKeys.EnvironmentSecretPrefix + name, value, cancellationToken);
        await node.Feed.RefreshAsync(cancellationToken);
        return !exists ? $"Secret {name} saved. Refer to it under environment as VARIABLE: {{ secret: {name} }}."
            : UsersOf(View, name) is [_, ..] users
                ? $"Secret {name} replaced. Running programs of {string.Join(", ", users)} keep the old value until they restart."
            : $"Secret {name} replaced.";
    }

    private async Task<string> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await node.Feed.RefreshAsync(cancellationToken);
        if (!View.EnvironmentSecrets.ContainsKey(name))
            throw new HoldfastException(
                ErrorKind.NotFound,
                "secret.not-found",
                $"There is no secret {name}.",
                "See 'holdfast secret list'."
            );
        if (UsersOf(View, name) is [_, ..] users)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "secret.in-use",
                $"Secret {name} is used by {string.Join(", ", users)}.",
                "Remove the references first. Nothing was changed."
            );

        await store.SetAsync(RegistryKeys.EnvironmentSecretPrefix + name, null, cancellationToken);
        await node.Feed.RefreshAsync(cancellationToken);
        return $"Secret {name} deleted.";
    }
}
