using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Protection.Databases.MySql;

/// <summary>It has its own channel, because a clone has those of its source.</summary>
internal sealed class MySqlApplier(SqlClient client) : LogApplier(client)
{
    private const string Name = "holdfast";
    private const string Channel = $"for channel '{Name}'";

    private const string Worker = $"""
        select relay_log_name, relay_log_pos, last_error_message from mysql.slave_worker_info,
        performance_schema.replication_applier_status_by_worker status
        where slave_worker_info.channel_name = '{Name}' and status.channel_name = '{Name}' and last_error_number != 0
        """;

    public override Task StartAsync(BinlogPosition from, BinlogPosition until, CancellationToken token) =>
        Client.QueryAsync(
            $"change replication source to source_host = 'none', {RelayClause(from)} {Channel}; "
                + $"start replica sql_thread until {RelayClause(until)} {Channel}",
            token
        );

    public override async Task<(BinlogPosition Position, string? Error)?> ReadStopAsync(CancellationToken token)
    {
        var status = await Client.QueryRowAsync($"show replica status {Channel}", token);
        if (status["Replica_SQL_Running"] == "Yes")
            return null;
        var position = PositionOf(status["Relay_Log_File"], status["Relay_Log_Pos"]);
        if (status["Last_SQL_Errno"] == "0")
            return (position, null);

        // After an error in the worker, the status has only the last checkpoint.
        if (await Client.QueryAsync(Worker, token) is not [[var file, var offset, var error]])
            return (position, status["Last_SQL_Error"]);
        return (position.IsBefore(PositionOf(file, offset)) ? PositionOf(file, offset) : position, error);
    }

    public override async Task<List<string>> EndAsync(
        IEnumerable<Gtid> replicated,
        bool isCopy,
        CancellationToken token
    )
    {
        List<string> warnings = [];
        const string Channels = "select channel_name, enabled_auto_position from mysql.slave_master_info";
        foreach (var row in await Client.QueryAsync(Channels, token))
        {
            // A position in the files of another server is not in this server's log, so it is still the base backup's.
            var (channel, usesGtids) = (SqlClient.Literal(row[0]), row[1] == "1");
            await Client.QueryAsync($"reset replica {(usesGtids ? "" : "all")} for channel {channel}", token);
            if (!usesGtids && !isCopy && row[0] != Name)
                warnings.Add(
                    $"The replication channel {channel} was removed, because it does not use GTIDs and would apply "
                        + "transactions twice. Set it up again."
                );
        }

        return warnings;
    }

    // ALTER EVENT also stores the session's settings, the definer and the server's ID.
    public override string SetStatus(ScheduledEvent scheduled, bool isEnabled)
    {
        var at = scheduled.Definer.LastIndexOf('@');
        return $"set global server_id = {scheduled.Originator}; "
            + $"set sql_mode = '{scheduled.SqlMode}', character_set_client = '{scheduled.CharacterSet}', "
            + $"collation_connection = '{scheduled.Collation}'; "
            + $"alter definer = {Quote(scheduled.Definer[..at])}@{Quote(scheduled.Definer[(at + 1)..])} "
            + $"event {Quote(scheduled.Schema)}.{Quote(scheduled.Name)} {(isEnabled ? "enable" : "disable")}";
    }

    private static string Quote(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";
}
