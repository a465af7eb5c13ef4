using System.Collections.Immutable;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Npgsql;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Queries a running server's replication state.</summary>
internal sealed class ServerSampler(LocalConnection connection, LocalSessions sessions, string replicationUser)
{
    // A member that has just reconnected may appear twice; the newer connection counts.
    private const string Standbys = """
        SELECT DISTINCT ON (application_name) application_name, coalesce(flush_lsn - '0/0', 0)::int8,
            coalesce(replay_lsn - '0/0', 0)::int8, state = 'streaming', sync_state IN ('sync', 'quorum'), replay_lag
        FROM pg_stat_replication WHERE usename = $1 AND state IN ('catchup', 'streaming')
        ORDER BY application_name, backend_start DESC
        """;

    // The WAL receiver starts only after the local WAL is replayed, and so does the wait for a retry.
    // Reading pg_locks stops all locking for a moment, so it is done only during a statement about a database.
    private const string Server = $"""
        WITH activity AS MATERIALIZED (SELECT pid, backend_type, application_name, state, query, wait_event_type, wait_event FROM pg_stat_get_activity(NULL)),
            startup AS (SELECT * FROM activity WHERE backend_type = 'startup')
        SELECT pg_is_in_recovery(),
            (SELECT system_identifier FROM pg_control_system()),
            split_part(current_setting('server_version'), ' ', 1),
            CASE WHEN pg_is_in_recovery() THEN 0
                ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int4 END,
            (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0')::int8,
            pg_last_wal_receive_lsn() IS NULL
                AND NOT EXISTS (SELECT FROM startup WHERE wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream')),
            (SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'),
            current_setting('synchronous_standby_names'),
            (SELECT count(*)::int4 FROM activity WHERE wait_event_type = 'IPC' AND wait_event = 'SyncRep'),
            CASE WHEN pg_conf_load_time() <> $2 THEN ARRAY(SELECT name FROM pg_settings WHERE pending_restart ORDER BY name) END,
            EXISTS (SELECT FROM startup WHERE wait_event = 'RecoveryPause'),
            ARRAY(SELECT current_setting(name)::int4 FROM unnest($1) name),
            pg_conf_load_time(),
            EXISTS (SELECT FROM startup WHERE {ReplayConflicts.IsWaiting}),
            EXISTS (SELECT FROM startup WHERE wait_event = 'RecoveryApplyDelay'),
            EXISTS (SELECT FROM activity WHERE lower(wait_event COLLATE "C") IN ('walwrite', 'walsync')),
            ARRAY(SELECT concat_ws(' ', slot_name, slot->>'failover' IS NOT DISTINCT FROM 'true', slot->>'synced' IS NOT DISTINCT FROM 'true',
                    NOT temporary AND wal_status IS DISTINCT FROM 'lost' AND slot->>'invalidation_reason' IS NULL, active)
                FROM pg_replication_slots listed, to_jsonb(listed) slot WHERE slot_type = 'logical' ORDER BY slot_name),
            CASE WHEN EXISTS (SELECT FROM activity WHERE state = 'active' AND pid <> pg_backend_pid() AND query COLLATE "C" ILIKE '%database%')
                THEN EXISTS (SELECT FROM pg_locks JOIN pg_database home ON objid = home.oid AND datname = '{LocalSessions.Home}'
                    WHERE classid = 'pg_database'::regclass AND mode IN ('AccessExclusiveLock', 'ShareLock'))
                ELSE false END,
            current_setting('wal_level') = 'logical',
            pg_postmaster_start_time(),
            (SELECT ARRAY[received_tli, (flushed_lsn - '0/0')::int8] FROM pg_stat_wal_receiver
                WHERE status = 'streaming' AND flushed_lsn IS NOT NULL),
            EXISTS (SELECT FROM activity WHERE backend_type = 'walsender' AND application_name <> 'holdfast')
        """;

    private readonly StandbyPositionReader _position = new(connection.IdentifyAsync, connection.CloseReplicationAsync);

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
        var isHomeLocked = false;
        StandbyProgress? progress = null;
        var samples = await connection.QueryAsync(
            Server,
            [limits, _pendingRestart.LoadedAt],
            ReadSample,
            cancellationToken
        );
        if (isHomeLocked)
            sessions.LeaveHome();
        if (samples[0].IsPrimary)
        {
            await connection.CloseReplicationAsync();
            return samples[0];
        }

        return samples[0] with
        {
            Position = await _position.ReadAsync(progress!, cancellationToken),
        };

        ServerSample ReadSample(NpgsqlDataReader row)
        {
            isHomeLocked = row.GetBoolean(17);
            progress = ReadProgress(row);
            return new()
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
                IsReplayBlocked = row.GetBoolean(13),
                IsDelaying = row.GetBoolean(14),
                HasLogicalWal = row.GetBoolean(18),
                IsWritingWal = row.GetBoolean(15),
                Slots = [.. row.GetFieldValue<string[]>(16).Select(ParseSlot)],
            };
        }

        ImmutableArray<string> PendingRestartIn(NpgsqlDataReader row)
        {
            if (!row.IsDBNull(9))
                _pendingRestart = (row.GetDateTime(12), [.. row.GetFieldValue<string[]>(9)]);
            return _pendingRestart.Names;
        }
    }

    private static StandbyProgress ReadProgress(NpgsqlDataReader row) =>
        new(
            row.GetDateTime(19),
            row.GetInt64(4),
            !row.IsDBNull(20) && row.GetFieldValue<long[]>(20) is [var timeline, var lsn]
                ? new((int)timeline, lsn)
                : null,
            row.GetBoolean(21)
        );

    private static SlotSample ParseSlot(string text)
    {
        var words = text.Split(' ');
        return new(words[0], words[1] == "t", words[2] == "t", words[3] == "t", words[4] == "t");
    }
}
