using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Protection.Databases.MariaDb;

internal sealed class MariaDbApplier(SqlClient client) : LogApplier(client)
{
    private string _positions = "";

    public override async Task BeginAsync(CancellationToken token) =>
        _positions = (await Client.QueryAsync("select 1, @@gtid_slave_pos", token))[0][1];

    public override Task StartAsync(BinlogPosition from, BinlogPosition until, CancellationToken token) =>
        Client.QueryAsync(
            $"change master to master_host = 'none', master_use_gtid = no, {RelayClause(from)}; "
                + $"start slave sql_thread until {RelayClause(until)}",
            token
        );

    public override async Task<(BinlogPosition Position, string? Error)?> ReadStopAsync(CancellationToken token)
    {
        var status = await Client.QueryRowAsync("show slave status", token);
        return status["Slave_SQL_Running"] == "Yes"
            ? null
            : (
                PositionOf(status["Relay_Log_File"], status["Relay_Log_Pos"]),
                status["Last_SQL_Errno"] == "0" ? null : status["Last_SQL_Error"]
            );
    }

    // The applier has recorded every transaction as replicated, also the source's own.
    public override async Task<List<string>> EndAsync(
        IEnumerable<Gtid> replicated,
        bool isCopy,
        CancellationToken token
    )
    {
        var positions = _positions
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Concat(replicated.Select(gtid => gtid.ToString()))
            .GroupBy(gtid => gtid.Split('-')[0], (_, domain) => domain.Last());
        await Client.QueryAsync($"set global gtid_slave_pos = {SqlClient.Literal(string.Join(',', positions))}", token);
        return [];
    }

    public override string SetStatus(ScheduledEvent scheduled, bool isEnabled) =>
        $"update mysql.event set status = '{(isEnabled ? "ENABLED" : "DISABLED")}', modified = modified "
        + $"where db = {SqlClient.Literal(scheduled.Schema)} and name = {SqlClient.Literal(scheduled.Name)}";
}
