using System.Globalization;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>
/// Decides which snapshots of one group are kept: all that restic 0.18 keeps, plus three safeguards. A held snapshot is
/// kept. An incomplete snapshot never displaces a complete one, or a failing disk would rotate out the good backups. A
/// snapshot dated in the future is kept and counts for no rule, or it would displace every backup made until then.
/// </summary>
public static class KeepPlanner
{
    /// <summary>Decides on one group. Snapshots in the trash are not among them: the caller leaves them out.</summary>
    /// <param name="snapshots">The group, in any order.</param>
    /// <param name="rules">The rules; without any, everything is kept.</param>
    /// <param name="now">The time.</param>
    /// <returns>Every snapshot, the newest first.</returns>
    public static IReadOnlyList<KeepDecision> Decide(IEnumerable<Snapshot> snapshots, KeepRules rules, DateTimeOffset now)
    {
        var list = snapshots.OrderByDescending(snapshot => snapshot.Time).ToList(); // Stable, as restic's.
        if (rules.IsEmpty) return [.. list.Select(snapshot => new KeepDecision(snapshot, ["policy is empty"]))];

        if (list.Exists(snapshot => snapshot.Facts.IsSafetyCopy))
        {
            // A recovery's safety copy counts for no rule, and is forgotten only by its ID.
            var copies = list.Where(snapshot => snapshot.Facts.IsSafetyCopy).Select(snapshot => new KeepDecision(snapshot, ["safety copy"]));
            return [.. Decide(list.Where(snapshot => !snapshot.Facts.IsSafetyCopy), rules, now).Concat(copies).OrderByDescending(decision => decision.Snapshot.Time)];
        }

        List<KeepDecision> decisions = [.. list.TakeWhile(snapshot => snapshot.Time > now).Select(snapshot => new KeepDecision(snapshot, ["dated in the future"]))];
        var past = list[decisions.Count..];
        var matches = Match(past, rules);
        var reasons = matches.ConvertAll(match => match.ToList());
        KeepAmong(IsComplete, "last complete snapshot", "among complete ones");
        // Also per source: with one file that is never readable, or one source that is gone, no snapshot is complete.
        foreach (var source in past.SelectMany(snapshot => snapshot.Facts.MissedSources).Distinct())
        {
            KeepAmong(
                snapshot => !snapshot.Facts.MissedSources.Contains(source),
                "last snapshot before a source was missed",
                "among those that have the source");
        }

        foreach (var (number, snapshot) in past.Index())
        {
            if (snapshot.IsHeld()) reasons[number].Insert(0, "legal hold");
            if (snapshot.Pin is { } pin) reasons[number].Insert(0, $"in use by {pin.Holder}");
            decisions.Add(new(snapshot, reasons[number]) { MatchesRule = matches[number].Count > 0 });
        }

        return decisions;

        // Applies the rules to the good snapshots alone, and keeps the newest of them if a worse one follows it.
        void KeepAmong(Func<Snapshot, bool> isGood, string lastReason, string qualifier)
        {
            var good = Enumerable.Range(0, past.Count).Where(number => isGood(past[number])).ToList();
            foreach (var (number, matched) in good.Zip(Match(good.ConvertAll(index => past[index]), rules)))
            {
                if (reasons[number].Count > 0) continue;
                if (number == good[0] && number > 0) reasons[number].Add(lastReason);
                else reasons[number].AddRange(matched.Select(rule => $"{rule} ({qualifier})"));
            }
        }
    }

    public static bool IsComplete(Snapshot snapshot) =>
        !snapshot.Facts.IsIncomplete && !snapshot.HasTag(ReservedTags.Repaired);

    /// <summary>The rules that keep each snapshot of a list sorted newest first.</summary>
    private static List<List<string>> Match(List<Snapshot> snapshots, KeepRules rules)
    {
        if (snapshots is not [{ Time: var latest }, ..])
            return [];

        List<KeepBucket> buckets = [.. CountedBuckets(rules), .. WithinBuckets(rules, latest)];
        var withinStart = rules.Within.Before(latest, rules.Zone);
        List<List<string>> matches = [];
        foreach (var (number, snapshot) in snapshots.Index())
        {
            var tagLists = rules.Tags.Where(tags => SnapshotFilter.HasAll(snapshot, tags));
            List<string> reasons = [.. tagLists.Select(tags => $"has tags [{string.Join(", ", tags)}]")];
            if (!rules.Within.IsZero && snapshot.Time > withinStart)
                reasons.Add($"within {rules.Within}");
            foreach (var bucket in buckets)
                bucket.Offer(snapshot.Time, number, isOldest: number == snapshots.Count - 1, reasons);
            matches.Add(reasons);
        }

        return matches;
    }

    private static List<KeepBucket> CountedBuckets(KeepRules rules) =>
    [
        new("last snapshot", rules.Last, DateTimeOffset.MinValue, (_, number) => number),
        new("hourly snapshot", rules.Hourly, DateTimeOffset.MinValue, Hour),
        new("daily snapshot", rules.Daily, DateTimeOffset.MinValue, Day),
        new("weekly snapshot", rules.Weekly, DateTimeOffset.MinValue, Week),
        new("monthly snapshot", rules.Monthly, DateTimeOffset.MinValue, Month),
        new("yearly snapshot", rules.Yearly, DateTimeOffset.MinValue, Year),
    ];

    private static List<KeepBucket> WithinBuckets(KeepRules rules, DateTimeOffset latest)
    {
        return
        [
            Bucket("hourly", rules.WithinHourly, Hour),
            Bucket("daily", rules.WithinDaily, Day),
            Bucket("weekly", rules.WithinWeekly, Week),
            Bucket("monthly", rules.WithinMonthly, Month),
            Bucket("yearly", rules.WithinYearly, Year),
        ];

        KeepBucket Bucket(string name, KeepSpan span, Func<DateTimeOffset, int, int> slot) =>
            new($"{name} within {span}", span.IsZero ? 0 : KeepRules.Unlimited, span.Before(latest, rules.Zone), slot);
    }

    private static int Hour(DateTimeOffset time, int number) => (((((time.Year * 100) + time.Month) * 100) + time.Day) * 100) + time.Hour;

    private static int Day(DateTimeOffset time, int number) => (((time.Year * 100) + time.Month) * 100) + time.Day;

    private static int Week(DateTimeOffset time, int number) => (ISOWeek.GetYear(time.DateTime) * 100) + ISOWeek.GetWeekOfYear(time.DateTime);

    private static int Month(DateTimeOffset time, int number) => (time.Year * 100) + time.Month;

    private static int Year(DateTimeOffset time, int number) => time.Year;
}
