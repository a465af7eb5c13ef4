namespace Holdfast.Simulation.Protection.Oracle;

/// <summary>Retention rules as the manual describes them. Without any, everything is kept.</summary>
internal sealed record Keep(int Last = 0, int Daily = 0, int Weekly = 0, int Monthly = 0, int WithinDays = 0)
{
    public static Keep All { get; } = new();

    /// <summary>Gets the most backups that the rules keep, at one backup a day.</summary>
    public int Capacity => Last + Daily + Weekly + Monthly + WithinDays;

    public IEnumerable<Backup> Select(List<Backup> newestFirst) =>
        this == All
            ? newestFirst
            :
            [
                .. newestFirst.Take(Last),
                .. newestFirst.DistinctBy(backup => backup.Time.Date).Take(Daily),
                .. newestFirst.DistinctBy(backup => (backup.Time.Date - DateTime.MinValue).Days / 7).Take(Weekly),
                .. newestFirst.DistinctBy(backup => (backup.Time.Year, backup.Time.Month)).Take(Monthly),
                .. newestFirst.Where(backup => backup.Time > newestFirst[0].Time.AddDays(-WithinDays)),
            ];

    /// <summary>Returns what <c>within</c> keeps if no gap counts for more than the schedule's interval.</summary>
    public IEnumerable<Backup> SelectAcrossGaps(List<Backup> newestFirst, Schedule schedule)
    {
        var (age, later) = (0.0, newestFirst[0].Time);
        foreach (var backup in newestFirst)
        {
            (age, later) = (age + Math.Min((later - backup.Time).TotalDays, schedule.Days), backup.Time);
            if (age < WithinDays - 0.01)
                yield return backup;
        }
    }

    /// <summary>Returns the rules as an administrator writes them.</summary>
    public IEnumerable<KeyValuePair<string, string>> Write()
    {
        (string Key, int Count, string Unit)[] rules =
        [
            ("last", Last, ""),
            ("daily", Daily, ""),
            ("weekly", Weekly, ""),
            ("monthly", Monthly, ""),
            ("within", WithinDays, "d"),
        ];
        return from rule in rules where rule.Count > 0 select KeyValuePair.Create(rule.Key, $"{rule.Count}{rule.Unit}");
    }

    public override string ToString() =>
        this == All ? "all" : string.Join(" ", Write().Select(rule => $"{rule.Key}={rule.Value}"));
}
