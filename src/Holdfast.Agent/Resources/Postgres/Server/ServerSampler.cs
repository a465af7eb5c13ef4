using System.Collections.Immutable;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Queries a running server's replication state.</summary>
internal sealed class ServerSampler(LocalConnection connection, string replicationUser)
{
    // A member that has just reconnected may appear twice; the newer connection counts.
    private const string Standbys = """
        SELECT DISTINCT ON (application_name) application_name, coalesce(flush_lsn - '0/0', 0)::int8,
            coalesce(replay_lsn - '0/0', 0)::int8, state = 'streaming', sync_state IN ('sync', 'quorum'), replay_lag
        FROM pg_stat_replication WHERE usename = $1 AND state IN ('catchup', 'streaming')
        ORDER BY application_name, backend_start DESC
        """;

    // The WAL receiver starts only after the local WAL is replayed, and so does the wait for a retry.
    private const string Server = """
        SELECT pg_is_in_recovery(),
            (SELECT system_identifier FROM pg_control_system()),
            split_part(current_setting('server_version'), ' ', 1),
            CASE WHEN pg_is_in_recovery() THEN 0
                ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int4 END,
            (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0')::int8,
            pg_last_wal_receive_lsn() IS NULL AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
                AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')),
            (SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'),
            current_setting('synchronous_standby_names'),
            (SELECT count(*)::int4 FROM pg_stat_activity WHERE wait_event_type = 'IPC' AND wait_event = 'SyncRep'),
            CASE WHEN pg_conf_load_time() <> $2 THEN ARRAY(SELECT name FROM pg_settings WHERE pending_restart ORDER BY name) END,
            EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event = 'RecoveryPause'),
            ARRAY(SELECT current_setting(name)::int4 FROM unnest($1) name),
            pg_conf_load_time()
        """;

    // Reading pg_settings costs more than the rest of a sample, and only a reload changes this.
    private (DateTime LoadedAt, ImmutableArray<string> Names) _pendingRestart = (DateTime.UnixEpoch, []);

    public async Task<ServerSample> SampleAsync(CancellationToken cancellationToken)
    {
        var links = await connection.QueryAsync(
            Standbys,
            [replicationUser],
            row =>
                MemberNames.NodeOf(row.GetString(0)) is { } node
                    ? new StandbyLink(
                        node,
                        row.GetInt64(1),
                        row.GetInt64(2),
                        row.GetBoolean(3),
                        row.GetBoolean(4),
                        row.IsDBNull(5) ? null : row.GetTimeSpan(5)
                    )
                    : null,
            cancellationToken
        );
        string[] limits = [.. ControlData.LimitLabels.Keys];
        var samples = await connection.QueryAsync(
            Server,
            [limits, _pendingRestart.LoadedAt],
            row => new ServerSample
            {
                IsPrimary = !row.GetBoolean(0),
                SystemId = $"{(ulong)row.GetInt64(1)}",
                Version = row.GetString(2),
                Position = new(row.GetInt32(3), row.GetInt64(4)),
                ReplayLsn = row.GetBoolean(0) ? row.GetInt64(4) : null,
                IsReplaying = row.GetBoolean(0) && row.GetBoolean(5),
                StreamingFrom = row.IsDBNull(6) ? null : row.GetString(6),
                SynchronousStandbys = [.. MemberNames.ParseSynchronousSetting(row.GetString(7))],
                WaitingCommits = row.GetInt32(8),
                PendingRestart = PendingRestartIn(row),
                IsReplayPaused = row.GetBoolean(10),
                Limits = limits.Zip(row.GetFieldValue<int[]>(11)).ToDictionary(),
                Standbys = links.OfType<StandbyLink>().ToImmutableArray(),
            },
            cancellationToken
        );
        if (samples[0].IsPrimary)
        {
            await connection.CloseReplicationAsync();
            return samples[0];
        }

        var identity = await connection.IdentifyAsync(cancellationToken);
        return samples[0] with { Position = new((int)identity.Timeline, (long)(ulong)identity.XLogPos) };

        ImmutableArray<string> PendingRestartIn(NpgsqlDataReader row)
        {
            if (!row.IsDBNull(9))
                _pendingRestart = (row.GetDateTime(12), [.. row.GetFieldValue<string[]>(9)]);
            return _pendingRestart.Names;
        }
    }
}
