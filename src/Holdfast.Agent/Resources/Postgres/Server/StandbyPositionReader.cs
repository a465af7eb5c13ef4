using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <param name="ServerStart">When the postmaster started.</param>
/// <param name="Received">What the WAL receiver has flushed; null unless it streams.</param>
/// <param name="HasOtherSenders">Whether a client or another member has a replication connection to this standby.</param>
internal sealed record StandbyProgress(
    DateTime ServerStart,
    long ReplayLsn,
    WalPosition? Received,
    bool HasOtherSenders
);

/// <summary>
/// Finds a standby's timeline and flushed position. Only a replication connection shows the timeline of replay, but before
/// PostgreSQL 16 every WAL flush wakes its sender. It is therefore closed while the WAL receiver gives the same answer.
/// </summary>
/// <param name="identify">Runs <c>IDENTIFY_SYSTEM</c>, and keeps the connection open.</param>
internal sealed class StandbyPositionReader(Func<CancellationToken, Task<WalPosition>> identify, Func<Task> disconnect)
{
    private (DateTime ServerStart, int Timeline)? _replaying;

    public async Task<WalPosition> ReadAsync(StandbyProgress progress, CancellationToken cancellationToken)
    {
        // Replay never returns to an older timeline while the server runs, and is on none newer than the one it streams.
        // Other senders could use up max_wal_senders before a failover, so beside them the connection is kept.
        if (
            progress is { Received: { } received, HasOtherSenders: false }
            && _replaying == (progress.ServerStart, received.Timeline)
            && received.Lsn >= progress.ReplayLsn
        )
        {
            await disconnect();
            return received;
        }

        var position = await identify(cancellationToken);
        _replaying = (progress.ServerStart, position.Timeline);
        return position;
    }
}
