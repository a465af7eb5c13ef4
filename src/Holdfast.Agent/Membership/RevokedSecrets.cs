using System.Text.Json;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Vaults;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Membership;

/// <summary>Replaces the secrets of a revoked node that Holdfast can replace itself, and lists the others.</summary>
internal static class RevokedSecrets
{
    /// <summary>The record format in which every primary sets the history's password and reports the change.</summary>
    private const int SinceFormat = 6;

    /// <summary>Returns a secret as it is sealed with the new cluster key.</summary>
    public static byte[] Renew(ClusterView view, string key, byte[] secret)
    {
        var type = DatabaseSecretsJson.Default.DatabaseSecrets;
        return key.StartsWith(RegistryKeys.DatabaseSecrets, StringComparison.Ordinal)
            ? JsonSerializer.SerializeToUtf8Bytes(
                JsonSerializer.Deserialize(secret, type)!.WithNewPasswords(view.Settings?.Format >= SinceFormat),
                type
            )
            : secret;
    }

    /// <summary>The notes that each database's primary removes once it has set the new passwords.</summary>
    public static IEnumerable<StoreWrite> PendingChanges(ClusterView view) =>
        from role in Databases(view)
        where view.Settings?.Format >= SinceFormat
        select new StoreWrite(RegistryKeys.PasswordChanges + role, "{}"u8.ToArray());

    /// <summary>Says what was replaced, and what else the node could read, with the command for each.</summary>
    /// <param name="keys">The keys of all sealed secrets.</param>
    public static string Describe(ClusterView view, IReadOnlyCollection<string> keys, bool hasExternalStore)
    {
        var databases = Databases(view).ToList();
        string?[] steps =
        [
            "The cluster's CA: holdfast cluster authority replace",
            hasExternalStore
                ? "The password of the cluster store: ALTER ROLE … PASSWORD in that database, and then edit "
                    + "trust/store.url in each node's state directory and restart its agent"
                : null,
            .. databases.Select(name => $"The CA of database {name}: holdfast database rotate {name} --certificates"),
            "The password of each vault in 'holdfast vault list' or in a job: holdfast vault rotate NAME",
            If("vault-login-", "The logins of vault servers: change them there, then holdfast vault set NAME"),
            .. keys.Select(RegistryKeys.EnvironmentSecretOf)
                .OfType<string>()
                .Select(name => $"Secret {name}: holdfast secret set {name}"),
            If("power-", "The passwords of fence devices: holdfast node set NODE powerPassword=-")
                ?? If("fence-options.", "The passwords of fence devices: holdfast node set NODE power=…"),
            If(RegistryKeys.ConsoleCertificateName, "The console's certificate: holdfast cluster certificate set"),
            If("management.channel-", "The secrets of alert channels: holdfast alert channel set NAME --ask-secret"),
            If("management.sign-in-totp-", "Second factors: holdfast console second-factor reset USER"),
            If("management.sign-in-client-", "The SSO client secret: holdfast sso set --client-secret"),
            If(FleetServerType.SecretName, "The fleet's secret: holdfast fleet rotate-secret"),
            "Tokens and grants that it may have created: holdfast token list, holdfast cluster token --list, "
                + "holdfast access list",
        ];
        var renewed =
            databases.Count == 0
                ? ""
                : $" Holdfast's accounts get new passwords in {string.Join(", ", databases)}, as soon as each has a "
                    + $"primary. Give clients of {DatabaseSecrets.AdminUser} the new one: "
                    + "holdfast database credentials NAME --password";
        return $" The cluster key was rotated.{renewed}\nThe node could also read the following. Replace each:"
            + string.Concat(steps.OfType<string>().Select(step => $"\n  {step}"));

        string? If(string prefix, string step) =>
            keys.Any(key => key.StartsWith(RegistryKeys.Secrets + prefix, StringComparison.Ordinal)) ? step : null;
    }

    private static IEnumerable<string> Databases(ClusterView view) =>
        view.Replicated()
            .Select(role => role.Name.Value)
            .Where(name => view.DatabaseSecrets.ContainsKey(RegistryKeys.DatabaseSecrets + name));
}
