using Holdfast.Vault.Keeping;

namespace Holdfast.Protection.Databases;

/// <summary>For a database with a log, the rule <c>within</c> is a period in which any time can be recovered.</summary>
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
                    && !logs.Exists(log => entry.LogRules?.Bypasses(log, entry) == true)
                )
                    break;
            }
        }
    }

    private static DateTimeOffset EndOf(DatabaseSnapshot backup) =>
        backup.DataTime is { } stop && stop > backup.Snapshot.Time ? stop : backup.Snapshot.Time;
}
