using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Keeps the database <c>postgres</c> on a primary, with the privileges that other members need in it.</summary>
internal sealed class HomeDatabase(PostgresServerOptions options, LocalConnection connection)
{
    private const string State = $"""
        SELECT EXISTS (SELECT FROM pg_database WHERE datname = '{LocalSessions.Home}'),
            current_database() = '{LocalSessions.Home}' AND NOT (has_database_privilege($1::name, current_database(), 'CONNECT')
                AND (SELECT bool_and(has_function_privilege($1::name, name, 'EXECUTE')) FROM unnest($2) name))
        """;

    // Whoever dropped it is probably about to create it.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private long? _missingSince;

    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var user = options.Credentials.ReplicationUser;
        var (exists, lacksPrivileges) = (
            await connection.QueryAsync(
                State,
                [user, MemberSource.RewindFunctions.ToArray()],
                row => (row.GetBoolean(0), row.GetBoolean(1)),
                cancellationToken
            )
        )[0];
        _missingSince = exists ? null : _missingSince ?? options.Time.GetTimestamp();
        if (_missingSince is { } since && options.Time.GetElapsedTime(since) >= Patience)
        {
            await connection.ExecuteAsync(
                $"CREATE DATABASE {LocalSessions.Home} TEMPLATE template0",
                [],
                cancellationToken
            );
            options.AddEvent(
                "database.note",
                "The database 'postgres' was created again, because rewinds and backups need it."
            );
        }

        if (!lacksPrivileges)
            return;
        var grant = $"""
            DO $$ BEGIN
                SET LOCAL lock_timeout = '100ms';
                GRANT CONNECT ON DATABASE {LocalSessions.Home} TO "{user}";
                GRANT EXECUTE ON FUNCTION {string.Join(", ", MemberSource.RewindFunctions)} TO "{user}";
            END $$
            """;
        await connection.ExecuteAsync(grant, [], cancellationToken);
        options.AddEvent("database.note", $"The privileges of {user} in the database 'postgres' were granted again.");
    }
}
