using System.Globalization;
using Holdfast.Vault.Keeping;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>For a database with WAL, the rule <c>within</c> is a period in which any time can be recovered.</summary>
internal static class RecoveryWindow
{
    /// <summary>The IDs of a group's base backups, back to the newest that leads to the window's start.</summary>
    public static IEnumerable<string> BasesOf(
        ForgetGroup group,
        IReadOnlyList<DatabaseSnapshot> databases,
        KeepRules rules,
        DateTimeOffset now
    )
    {
        var past = group.Decisions.Select(decision => decision.Snapshot).Where(snapshot => snapshot.Time <= now);
        var bases = DatabaseCatalog.Of([.. past]).OrderByDescending(entry => entry.Snapshot.Time).ToList();
        if (rules.Within.IsZero || bases.Count == 0)
            yield break;

        var start = rules.Within.Before(bases[0].Snapshot.Time, rules.Zone);
        foreach (var chain in bases.GroupBy(entry => (entry.Facts.Id, entry.Facts.Name)))
        {
            var logs = databases.Where(log => !log.IsBase && (log.Facts.Id, log.Facts.Name) == chain.Key).ToList();
            if (logs.Count == 0 || chain.Concat(logs).All(entry => entry.Snapshot.Time <= start))
                continue;
            foreach (var entry in chain)
            {
                yield return entry.Snapshot.Id;
                if (
                    EndOf(entry) <= start
                    && KeepPlanner.IsComplete(entry.Snapshot)
                    && !logs.Exists(log => Bypasses(log, entry))
                )
                    break;
            }
        }
    }

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) =>
        PostgresBase.TryTime(backup.Facts.Detail("stop-time"), out var stop) && stop > backup.Snapshot.Time
            ? stop
            : backup.Snapshot.Time;

    // After a failover or a recovery, a later timeline may have branched off before the backup's end.
    private static bool Bypasses(DatabaseSnapshot log, DatabaseSnapshot backup) =>
        log.Snapshot.Time > backup.Snapshot.Time
        && uint.TryParse(backup.Facts.Detail("timeline"), CultureInfo.InvariantCulture, out var timeline)
        && Lsn.TryParse(backup.Facts.Detail("stop")) is { } stop
        && PostgresLog.TrySegmentBytes(log.Facts, out var length)
        && log.Facts.AllDetails("wal")
            .Any(range =>
                WalSegment.TryParse(range.Split('-')[0], length) is { } first
                && first.Timeline > timeline
                && new Lsn(first.Number * (ulong)length) < stop
            );
}
