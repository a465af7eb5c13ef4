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

        var start = rules.StartOf(rules.Within, bases.ConvertAll(entry => entry.Snapshot.Time));
        foreach (var chain in bases.GroupBy(entry => (entry.Facts.Id, entry.Facts.Name)))
        {
            var logs = databases.Where(log => !log.IsBase && (log.Facts.Id, log.Facts.Name) == chain.Key).ToList();
            if (logs.Count == 0 || chain.Concat(logs).All(entry => entry.Snapshot.Time <= start))
                continue;
            foreach (var entry in Select([.. chain], logs, start))
                yield return entry.Snapshot.Id;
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

    // A clock that was behind may have dated a base backup, so its position in the log must agree with its time.
    private static IEnumerable<DatabaseSnapshot> Select(
        List<DatabaseSnapshot> bases,
        List<DatabaseSnapshot> logs,
        DateTimeOffset start
    )
    {
        var last = bases.FindIndex(entry =>
            EndOf(entry) <= start
            && entry.Snapshot.ToPoint().IsSound
            && !IsAbandoned(entry)
            && logs.Where(log => log.Snapshot.Time > start).All(Follows(entry))
        );
        if (last < 0)
            return bases;
        var first = logs.FirstOrDefault(Follows(bases[last]));
        return bases.Where(
            (entry, index) => index <= last || (first is not null && !Follows(entry)(first) && !IsAbandoned(entry))
        );

        bool IsAbandoned(DatabaseSnapshot entry) => logs.Exists(log => entry.LogRules?.Bypasses(log, entry) == true);
    }

    /// <summary>Returns whether a log lies after a base backup.</summary>
    private static Func<DatabaseSnapshot, bool> Follows(DatabaseSnapshot backup) =>
        backup.LogRules?.PlanRetention([backup]) is { } whyNeeded ? log => whyNeeded(log) is not null : _ => true;

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) =>
        backup.DataTime is { } stop && stop > backup.Snapshot.Time ? stop : backup.Snapshot.Time;
}
