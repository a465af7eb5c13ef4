using Holdfast.Contracts.History;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Compares the passwords of Holdfast's accounts with the sealed ones, and sets those that differ.</summary>
internal sealed class AccountPasswords(PostgresServerOptions options, LocalConnection connection)
{
    private readonly Dictionary<string, (string Verifier, string Password)> _verified = [];

    public async Task RestoreAsync(Action<string> restored, CancellationToken cancellationToken)
    {
        var credentials = options.Credentials;
        List<(string, string)> accounts =
        [
            (credentials.ReplicationUser, credentials.ReplicationPassword),
            (credentials.Administrator, credentials.AdministratorPassword),
        ];
        if (credentials.HistoryPassword is { } history && await HasHistoryAccountAsync(cancellationToken))
            accounts.Add((HistoryLogin.Account, history));
        foreach (var (account, password) in accounts)
        {
            const string Stored = "SELECT coalesce((SELECT rolpassword FROM pg_authid WHERE rolname = $1), '')";
            var verifier = await connection.ScalarAsync<string>(Stored, [account], cancellationToken);
            if (
                (verifier, password) == _verified.GetValueOrDefault(account)
                || ScramVerifier.Matches(verifier, password)
            )
            {
                _verified[account] = (verifier, password);
                continue;
            }

            var alter = $"""
                DO $$ BEGIN
                    SET LOCAL lock_timeout = '100ms';
                    ALTER ROLE "{account}" PASSWORD '{ScramVerifier.Of(password)}';
                END $$
                """;
            await connection.ExecuteAsync(alter, [], cancellationToken);
            restored(account);
        }
    }

    /// <summary>Ends the network sessions of Holdfast's accounts, except those from these addresses.</summary>
    public Task EndSessionsAsync(string[] spared, CancellationToken cancellationToken) =>
        connection.ExecuteAsync(
            """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE usename = ANY($1) AND client_addr IS NOT NULL AND host(client_addr) <> ALL($2)
            """,
            [
                new[] { options.Credentials.Administrator, options.Credentials.ReplicationUser, HistoryLogin.Account },
                spared,
            ],
            cancellationToken
        );

    private Task<bool> HasHistoryAccountAsync(CancellationToken cancellationToken) =>
        connection.ScalarAsync<bool>(
            "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = $1 AND shobj_description(oid, 'pg_authid') = $2)",
            [HistoryLogin.Account, DatabaseSecrets.HistoryMarker],
            cancellationToken
        );
}
