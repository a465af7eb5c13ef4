using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Replication;

/// <summary>Compares positions across the timelines that a record remembers (replication rule 13).</summary>
internal static class WalHistory
{
    /// <summary>How much of the primary's known WAL a position lacks; null when the two are not comparable.</summary>
    public static long? Lag(ClusterView view, RoleName role, ReplicationRecord record, WalPosition position) =>
        Shared(record, position) is { } shared ? Math.Max(0, KnownEnd(view, role, record) - shared) : null;

    /// <summary>The furthest LSN of the primary's history that was recorded or that any member reported.</summary>
    private static long KnownEnd(ClusterView view, RoleName role, ReplicationRecord record)
    {
        var end = Math.Max(record.FloorLsn, record.CleanStop?.Position.Lsn ?? 0);
        foreach (var (_, report) in view.ReportsOf(role))
        {
            if (report.SystemId == record.SystemId && report.Position is { } position)
                end = Math.Max(end, Shared(record, position) ?? 0);
        }

        return record.Promotions is [var last, ..] ? Math.Max(end, last.Fork.Lsn) : end;
    }

    /// <summary>The LSN up to which a position lies on the history of the record's timeline.</summary>
    private static long? Shared(ReplicationRecord record, WalPosition position)
    {
        var (timeline, shared) = (record.Timeline, position.Lsn);
        foreach (var promotion in record.Promotions)
        {
            if (timeline != position.Timeline && promotion.Timeline == timeline)
                (timeline, shared) = (promotion.Fork.Timeline, Math.Min(shared, promotion.Fork.Lsn));
        }

        return timeline == position.Timeline ? shared : null;
    }
}
