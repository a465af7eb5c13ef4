namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Compares the passwords of Holdfast's accounts with the sealed ones, and sets those that differ.</summary>
internal sealed class AccountPasswords(PostgresServerOptions options, LocalConnection connection)
{
    private readonly Dictionary<string, (string Verifier, string Password)> _verified = [];

    public async Task RestoreAsync(Action<string> restored, CancellationToken cancellationToken)
    {
        var credentials = options.Credentials;
        (string, string)[] accounts =
        [
            (credentials.ReplicationUser, credentials.ReplicationPassword),
            (credentials.Administrator, credentials.AdministratorPassword),
        ];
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
}
