using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Processes;
using Npgsql;

namespace Holdfast.Agent.History;

/// <summary>Connects the management service to a replicated database role.</summary>
internal sealed class HistoryDatabases(Func<ClusterView> currentView, DatabaseSecretStore secrets)
{
    private const int TimeoutSeconds = 10;

    /// <exception cref="HoldfastException">Codes <c>history.no-database</c>, <c>history.database-not-ready</c>.</exception>
    public async Task<HistoryLogin> GetLoginAsync(RoleName role, CancellationToken cancellationToken)
    {
        var view = currentView();
        var (settings, record) = Find(view, role);
        var secret = await secrets.FindAsync(role, cancellationToken) ?? throw NotReady(role);

        // The primary comes first, because the driver tries the hosts in order and would wait for a dead one.
        var hosts = view.Roles[role]
            .Value.PossibleOwners.Where(view.Nodes.ContainsKey)
            .OrderBy(member => member != record.Primary.Node)
            .Select(member => DoorAddress.At(view.Nodes[member].Value.Address, settings.Port));
        var hasStandby = record.Synchronous.Any(copy =>
            view.Leases.TryGetValue(copy.Node, out var lease) && lease.Value.State == LeaseState.Live
        );
        return new([.. hosts], HistoryAccount.PasswordOf(secret), secret.TrustedCertificates(), hasStandby);
    }

    /// <exception cref="HoldfastException">As <see cref="GetLoginAsync"/>, or <c>history.account-taken</c>.</exception>
    public async Task<string> CreateAccountAsync(RoleName role, CancellationToken cancellationToken)
    {
        var view = currentView();
        var (settings, record) = Find(view, role);
        var secret = await secrets.FindAsync(role, cancellationToken) ?? throw NotReady(role);
        using var authority = X509Certificate2.CreateFromPem(secret.CaCertificate);
        var connection = new NpgsqlConnectionStringBuilder
        {
            Host = view.Nodes.GetValueOrDefault(record.Primary.Node).Value?.Address ?? throw NotReady(role),
            Port = settings.Port,
            Database = "postgres",
            Username = DatabaseSecrets.AdminUser,
            Password = secret.AdminPassword,
            SslMode = SslMode.VerifyFull,
            GssEncryptionMode = GssEncryptionMode.Disable,
            Pooling = false,
            Timeout = TimeoutSeconds,
            Options = PostgresSessionSettings.ToOptions(PostgresSessionSettings.ForSuperuser(null)),
        };
        try
        {
            await using var source = new NpgsqlDataSourceBuilder(connection.ConnectionString)
                .UseRootCertificate(authority)
                .Build();
            await using var admin = await source.OpenConnectionAsync(cancellationToken);
            await HistoryAccount.CreateAsync(admin, HistoryAccount.PasswordOf(secret), cancellationToken);
            return $"Database role {role} has the account and database {HistoryLogin.Account}.";
        }
        catch (Exception exception) when (exception is NpgsqlException or TimeoutException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "history.database-not-ready",
                $"Cannot create the history account in database role {role}: {exception.Message.TrimEnd('.')}.",
                $"See 'holdfast role explain {role}'.",
                exception
            );
        }
    }

    private static (PostgresSettings Settings, ReplicationRecord Record) Find(ClusterView view, RoleName role)
    {
        if (
            view.Roles.GetValueOrDefault(role).Value is not { Deleting: false } spec
            || PostgresSettings.Find(spec) is not { } settings
        )
            throw new HoldfastException(
                ErrorKind.NotFound,
                "history.no-database",
                $"There is no replicated database role {role}.",
                $"To create it: holdfast history move --database {role} --nodes NODE,NODE,NODE"
            );
        return (settings, view.Replications.GetValueOrDefault(role).Value ?? throw NotReady(role));
    }

    private static HoldfastException NotReady(RoleName role) =>
        new(
            ErrorKind.Unavailable,
            "history.database-not-ready",
            $"Database role {role} has no primary yet.",
            $"See 'holdfast role explain {role}'.",
            details: new(SuggestedAction.Show($"role:{role}"))
        );
}
