using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;

namespace Holdfast.Protection.Databases;

/// <summary>For a database with a log, the rule <c>within</c> is a period in which any time can be recovered.</summary>
internal static class RecoveryWindow
{
    /// <summary>The IDs of a group's base backups, back to the newest that leads to the window's start.</summary>
    public static IEnumerable<string> BasesOf(
        IEnumerable<DatabaseSnapshot> group,
        IReadOnlyList<DatabaseSnapshot> databases,
        KeepRules rules,
        DateTimeOffset now
    )
    {
        var bases = group
            .Where(entry => entry.Snapshot.Time <= now)
            .OrderByDescending(entry => entry.Snapshot.Time)
            .ToList();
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
                    && entry.Snapshot.ToPoint().IsSound
                    && !logs.Exists(log => entry.LogRules?.Bypasses(log, entry) == true)
                    && Precedes(entry, logs.Where(log => log.Snapshot.Time > start))
                )
                    break;
            }
        }
    }

    /// <summary>Leaves out the gaps that retention has made on purpose, before the start of the window.</summary>
    /// <param name="chain">The oldest first.</param>
    public static IEnumerable<ClosedLogGap> Concerning(
        IEnumerable<ClosedLogGap> gaps,
        IEnumerable<DatabaseSnapshot> chain
    ) =>
        chain.Select(entry => entry.Snapshot.Facts.LogWindowStart).LastOrDefault(time => time is not null) is { } start
            ? gaps.Where(gap => EndOf(gap.NextBase) > start)
            : gaps;

    // A clock that was behind may have dated it, so the positions in the log decide.
    private static bool Precedes(DatabaseSnapshot backup, IEnumerable<DatabaseSnapshot> logs) =>
        backup.LogRules?.PlanRetention([backup]) is not { } whyNeeded || logs.All(log => whyNeeded(log) is not null);

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) =>
        backup.DataTime is { } stop && stop > backup.Snapshot.Time ? stop : backup.Snapshot.Time;
}
