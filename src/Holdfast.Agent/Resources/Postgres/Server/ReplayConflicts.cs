namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Ends the sessions for which a standby's replay waits. A reload cannot shorten that wait.</summary>
internal static class ReplayConflicts
{
    /// <summary>The condition on the startup process's row of <c>pg_stat_activity</c>.</summary>
    public const string IsWaiting = "(wait_event_type IN ('Lock', 'BufferPin') OR wait_event LIKE 'RecoveryConflict%')";

    // Only a lock's holders are known, and pg_blocking_pids does not list them for the startup process. Any open
    // transaction may hold a snapshot or a pin.
    private const string End = $"""
        SELECT count(pg_terminate_backend(client.pid))::int4
        FROM (SELECT pid, wait_event_type FROM pg_stat_activity WHERE backend_type = 'startup' AND {IsWaiting}) startup,
            pg_stat_activity client
        WHERE client.backend_type = 'client backend' AND client.pid <> pg_backend_pid() AND client.xact_start IS NOT NULL
            AND (startup.wait_event_type <> 'Lock' OR client.pid IN (
                SELECT held.pid FROM pg_locks wanted JOIN pg_locks held
                    ON (held.locktype, held.database, held.relation, held.classid, held.objid)
                        IS NOT DISTINCT FROM (wanted.locktype, wanted.database, wanted.relation, wanted.classid, wanted.objid)
                WHERE wanted.pid = startup.pid AND NOT wanted.granted AND held.granted))
        """;

    public static async Task EndAsync(
        LocalConnection connection,
        PostgresServerOptions options,
        CancellationToken cancellationToken
    )
    {
        if (await connection.ScalarAsync<int>(End, [], cancellationToken) is > 0 and var count)
        {
            options.AddEvent(
                "database.queries-cancelled",
                $"Holdfast ended {count} {(count == 1 ? "session" : "sessions")} on {options.Node} that blocked WAL "
                    + "replay during a change of primary."
            );
        }
    }
}
