namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Controls the replication applier of a temporary server, which reads the staged log as relay logs.</summary>
internal abstract class LogApplier(SqlClient client)
{
    /// <summary>MySQL adds the channel to the name of the relay logs.</summary>
    public const string RelayName = "relay-holdfast";

    protected SqlClient Client => client;

    /// <summary>Reads what the applier will change about the server's own replication.</summary>
    public virtual Task BeginAsync(CancellationToken token) => Task.CompletedTask;

    /// <summary>A change of the source that names no relay position would delete the relay logs.</summary>
    public abstract Task StartAsync(BinlogPosition from, BinlogPosition until, CancellationToken token);

    /// <summary>Null while it is running. The position follows the last transaction that it committed.</summary>
    public abstract Task<(BinlogPosition Position, string? Error)?> ReadStopAsync(CancellationToken token);

    /// <summary>Removes the traces of the replay from the server's replication, and returns warnings.</summary>
    /// <param name="replicated">The last transaction of each domain that the source had received as a replica.</param>
    public abstract Task<List<string>> EndAsync(IEnumerable<Gtid> replicated, bool isCopy, CancellationToken token);

    /// <summary>The statements that change only the status of an event.</summary>
    public abstract string SetStatus(ScheduledEvent scheduled, bool isEnabled);

    protected static string RelayClause(BinlogPosition position) =>
        $"relay_log_file = '{position.File}', relay_log_pos = {position.Offset}";

    protected static BinlogPosition PositionOf(string file, string offset) =>
        new(Path.GetFileName(file), "", BinlogPosition.ParseOffset(offset) ?? 0);
}
