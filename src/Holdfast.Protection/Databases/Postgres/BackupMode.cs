using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The steps of PostgreSQL's low-level backup API. The slot and the backup mode end with the session.</summary>
internal static class BackupMode
{
    private const int FirstWithNewNames = 150_000;

    /// <summary>Keeps the WAL from being recycled, and returns the name of the slot that does so.</summary>
    public static Task<string> ReserveWalAsync(PsqlSession session, CancellationToken cancellationToken) =>
        session.AskAsync(
            "select slot_name from pg_create_physical_replication_slot('holdfast_' || pg_backend_pid(), true, true)",
            cancellationToken
        );

    /// <summary>Whether the slot still holds the WAL. <c>max_slot_wal_keep_size</c> can take it away.</summary>
    public static async Task<bool> IsReservedAsync(
        PsqlSession session,
        string slot,
        CancellationToken cancellationToken
    ) =>
        await session.AskAsync(
            $"select restart_lsn is not null from pg_replication_slots where slot_name = {PsqlSession.Literal(slot)}",
            cancellationToken
        ) == "t";

    /// <summary>Begins the backup mode with a fast checkpoint.</summary>
    public static Task StartAsync(
        PsqlSession session,
        ServerFacts server,
        string label,
        CancellationToken cancellationToken
    ) =>
        session.AskAsync(
            server.Version >= FirstWithNewNames
                ? $"select pg_backup_start({PsqlSession.Literal(label)}, true)"
                : $"select pg_start_backup({PsqlSession.Literal(label)}, true, false)",
            cancellationToken
        );

    /// <summary>Ends the backup mode without waiting for the archiver.</summary>
    public static async Task<BackupStop> StopAsync(
        PsqlSession session,
        ServerFacts server,
        CancellationToken cancellationToken
    )
    {
        var stop = await session.AskJsonAsync(
            $"""
            select json_build_object('lsn', lsn::text, 'label', labelfile, 'map', spcmapfile,
              'time', to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US0"Z"'),
              'next', txid_snapshot_xmax(txid_current_snapshot()))
            from {(server.Version >= FirstWithNewNames ? "pg_backup_stop(false)" : "pg_stop_backup(false, false)")}
            """,
            cancellationToken
        );
        return new(
            Lsn.TryParse(stop.GetProperty("lsn").GetString())
                ?? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "database.label-damaged",
                    "The server reported no end position for the backup."
                ),
            stop.GetProperty("label").GetString()!,
            stop.GetProperty("map").GetString() ?? "",
            DateTimeOffset.Parse(stop.GetProperty("time").GetString()!, CultureInfo.InvariantCulture),
            stop.GetProperty("next").GetUInt64()
        );
    }

    /// <summary>Reads <c>pg_control</c> until two reads agree, because a reader may see half of a write.</summary>
    public static async Task<byte[]> ReadControlAsync(string dataFolder, CancellationToken cancellationToken)
    {
        var path = Path.Combine(dataFolder, "global", "pg_control");
        var before = await File.ReadAllBytesAsync(path, cancellationToken);
        while (true)
        {
            var now = await File.ReadAllBytesAsync(path, cancellationToken);
            if (now.AsSpan().SequenceEqual(before))
                return now;
            before = now;
        }
    }
}
