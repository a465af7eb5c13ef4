using System.Globalization;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;

namespace Holdfast.Fleet.Maintenance;

/// <summary>
/// Decides which snapshots to remove, from the server's records alone. Each period keeps its first arrival, which no
/// later upload can displace.
/// </summary>
internal static class ArrivalRetention
{
    /// <param name="record">Has the suspect changes. The rules apply again to the arrivals before them.</param>
    public static IReadOnlyList<Arrival> Expired(
        IReadOnlyList<Arrival> arrivals,
        IReadOnlyList<ScheduledJob> jobs,
        TimeSpan minimum,
        DateTimeOffset now,
        MachineRecord? record = null
    )
    {
        List<Arrival> expired = [];
        foreach (var group in arrivals.Where(arrival => !arrival.IsRecovered).GroupBy(arrival => arrival.Run?.Job))
        {
            var judges = JobsOf(group.Key, jobs);
            if (judges.Count == 0 || judges.Exists(job => job.Job.Suspended || (job.Keep with { Tags = [] }).IsEmpty))
                continue;
            var kept = judges.SelectMany(job => Kept([.. group], job)).ToHashSet();
            if (record?.Jobs.GetValueOrDefault(group.Key ?? "")?.Suspicion is { Since: var since })
                kept.UnionWith(judges.SelectMany(job => Kept([.. group.Where(one => one.Time <= since)], job)));
            expired.AddRange(group.Where(arrival => now - arrival.Time > minimum && !kept.Contains(arrival)));
        }

        // Archived WAL arrives without a report, and every remaining base backup may need what followed its start.
        var oldestBase = arrivals
            .Except(expired)
            .Where(arrival => arrival.State is not null)
            .Where(arrival => jobs.Any(job => job.Job.Kind == "database" && job.Name == arrival.Run?.Job))
            .Min(arrival => arrival.Run?.Started);
        return expired.FindAll(arrival => !(arrival.State is null && arrival.Time >= oldestBase));
    }

    public static TimeSpan UndoPeriodOf(Arrival arrival, IReadOnlyList<ScheduledJob> jobs) =>
        JobsOf(arrival.Run?.Job, jobs).Select(job => job.Delay).DefaultIfEmpty().Max();

    /// <summary>Whether the undo period of an expired snapshot is over.</summary>
    /// <param name="since">When a prune first found it expired.</param>
    public static bool IsDue(
        Arrival arrival,
        IReadOnlyList<ScheduledJob> jobs,
        DateTimeOffset since,
        DateTimeOffset now
    ) =>
        JobsOf(arrival.Run?.Job, jobs)
            .TrueForAll(job => since + job.Delay <= UndoPeriod.DueAt(now, job.Delay, job.Prune.Zone));

    /// <summary>Whether no rule applies to a snapshot, so that it is always kept.</summary>
    public static bool IsUnmanaged(Arrival arrival, IReadOnlyList<ScheduledJob> jobs) =>
        arrival.IsRecovered || JobsOf(arrival.Run?.Job, jobs).Count == 0;

    // A snapshot from outside a run is kept if any job would keep it.
    private static List<ScheduledJob> JobsOf(string? name, IReadOnlyList<ScheduledJob> jobs) =>
        [.. jobs.Where(job => name is null || job.Name == name)];

    // The rules also apply to the usable backups alone, so that failed or damaged ones do not displace them.
    private static IEnumerable<Arrival> Kept(List<Arrival> arrivals, ScheduledJob job)
    {
        var completed = arrivals.FindAll(arrival => arrival.IsUsable);
        var rules = job.Keep with { Interval = job.Interval };
        var kept = Match(arrivals, rules, job.Backup.Zone).Concat(Match(completed, rules, job.Backup.Zone));
        if (job.Job.Kind != "database" || job.Keep.Within.IsZero || completed.Count == 0)
            return kept;

        // Recovery to the start of the window needs the base backup before it.
        var start = rules.StartOf(rules.Within, [.. completed.Select(arrival => arrival.Time).OrderDescending()]);
        return kept.Concat(completed.Where(one => one.Time <= start).OrderBy(one => one.Time).TakeLast(1));
    }

    private static IEnumerable<Arrival> Match(List<Arrival> arrivals, KeepRules rules, TimeZoneInfo zone)
    {
        if (arrivals.Count == 0)
            return [];
        var sorted = arrivals.OrderBy(arrival => arrival.Time).ToList();
        var times = sorted.Select(arrival => arrival.Time).Reverse().ToList();
        return
        [
            sorted[^1],
            .. Newest(sorted, rules.Last, rules.Within),
            // A flood would fill "last" at once, so that rule also keeps the first arrivals of as many days.
            .. Firsts(time => time.Date, rules.Last, default),
            .. Firsts(time => time.Date.AddHours(time.Hour), rules.Hourly, rules.WithinHourly),
            .. Firsts(time => time.Date, rules.Daily, rules.WithinDaily),
            .. Firsts(WeekOf, rules.Weekly, rules.WithinWeekly, days: 7),
            .. Firsts(time => new(time.Year, time.Month, 1), rules.Monthly, rules.WithinMonthly, days: 31),
            .. Firsts(time => new(time.Year, 1, 1), rules.Yearly, rules.WithinYearly, days: 366),
        ];

        IEnumerable<Arrival> Firsts(Func<DateTime, DateTime> periodOf, int count, KeepSpan within, int days = 0)
        {
            DateTime Period(Arrival arrival) => periodOf(TimeZoneInfo.ConvertTime(arrival.Time, zone).DateTime);
            return Newest([.. sorted.DistinctBy(Period)], count, within, days);
        }

        // Spans end at the newest arrival, not now, so that a dead machine keeps its backups.
        IEnumerable<Arrival> Newest(List<Arrival> candidates, int count, KeepSpan within, int days = 0)
        {
            var start = within.IsZero ? DateTimeOffset.MaxValue : rules.StartOf(within, times, TimeSpan.FromDays(days));
            return candidates
                .TakeLast(count == KeepRules.Unlimited ? int.MaxValue : count)
                .Concat(candidates.Where(arrival => arrival.Time >= start));
        }
    }

    private static DateTime WeekOf(DateTime time) =>
        ISOWeek.ToDateTime(ISOWeek.GetYear(time), ISOWeek.GetWeekOfYear(time), DayOfWeek.Monday);
}
