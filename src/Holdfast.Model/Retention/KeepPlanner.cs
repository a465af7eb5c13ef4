using System.Globalization;
using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>
/// Decides which points of one group are kept: all that restic 0.18 keeps, plus safeguards. The rules apply to all
/// points, and again to the sound ones, or a failing disk would rotate out the good backups. A point dated in the
/// future is kept and counts for no rule, or it would displace every backup made until then.
/// </summary>
public static class KeepPlanner
{
    /// <param name="group">In any order, without the trash.</param>
    /// <param name="rules">Without any, everything is kept.</param>
    /// <returns>Every point, the newest first.</returns>
    public static IReadOnlyList<PointDecision> Decide(
        IEnumerable<RestorePoint> group,
        KeepRules rules,
        DateTimeOffset now
    )
    {
        var all = group.OrderByDescending(point => point.Time).ToList(); // Stable, as restic's.
        if (rules.IsEmpty)
            return [.. all.Select(point => new PointDecision(point, ["policy is empty"]))];

        var counted = DecideCounted(all.FindAll(point => WhyUncounted(point) is null), rules, FindOpenChanges(all));
        var next = 0;
        return [.. all.Select(point => WhyUncounted(point) is { } reason ? new(point, [reason]) : counted[next++])];

        string? WhyUncounted(RestorePoint point) =>
            point.IsSafetyCopy ? "safety copy"
            : point.Time > now ? "dated in the future"
            : null;
    }

    /// <summary>The reasons that keep a point whatever the rules say.</summary>
    public static IEnumerable<string> HoldsOn(RestorePoint point)
    {
        if (point.PinnedBy is { } holder)
            yield return $"in use by {holder}";
        if (point.IsHeld)
            yield return "legal hold";
    }

    private static bool IsCurrent(RestorePoint point) => point is { IsSound: true, IsAbandoned: false };

    private static HashSet<Suspicion?> FindOpenChanges(List<RestorePoint> points)
    {
        var accepted = points.Max(point => point.AcceptedChange);
        return [.. points.Select(point => point.Suspicion).Where(change => change?.IsOpen(accepted) == true)];
    }

    /// <param name="points">The newest first.</param>
    private static List<PointDecision> DecideCounted(
        List<RestorePoint> points,
        KeepRules rules,
        HashSet<Suspicion?> openChanges
    )
    {
        var matches = Match(points, rules);
        var reasons = matches.ConvertAll(match => match.ToList());
        KeepAmong(point => !point.LacksData, "last complete snapshot", "among complete ones");
        KeepAmong(point => point.IsSound, "last undamaged snapshot", "among undamaged ones");
        if (points.Exists(point => point.IsAbandoned))
            KeepAmong(IsCurrent, "last snapshot before an abandoned branch", "on the current branch");
        foreach (var change in openChanges)
            KeepBefore(change!);
        if (
            points.Max(point => point.AcceptedChange) is { } accepted
            && points.Exists(one => one.Suspicion is not null)
        )
            KeepOne(point => point.AcceptedChange == accepted, "records an accepted change");

        if (points.Find(point => point.Dropouts is not null) is { Dropouts: [_, ..] dropouts } record)
        {
            KeepOne(point => point.Id == record.Id, "records data that dropped out");
            foreach (var since in dropouts.Select(dropout => dropout.Since).Distinct())
            {
                KeepNewest(point => point.Time <= since);
                KeepNewest(point => point.Time <= since && !point.IsDamaged);
            }
        }

        // Also per source: with one file that is never readable, or one source that is gone, no point is complete.
        foreach (var source in points.SelectMany(point => point.MissedSources).Distinct())
        {
            KeepAmong(
                point => !point.MissedSources.Contains(source),
                "last snapshot before a source was missed",
                "among those that have the source"
            );
        }

        // A tag rule may match only points that cannot be restored.
        var sound = Where(point => point.IsSound);
        if (sound.Count > 0 && matches.Exists(match => match.Count > 0) && sound.All(one => reasons[one].Count == 0))
            reasons[sound[0]].Add("last complete snapshot");

        return
        [
            .. points.Select(
                (point, number) =>
                    new PointDecision(point, [.. HoldsOn(point), .. reasons[number]])
                    {
                        MatchesRule = matches[number].Count > 0,
                    }
            ),
        ];

        List<int> Where(Predicate<RestorePoint> isGood) =>
            [.. Enumerable.Range(0, points.Count).Where(number => isGood(points[number]))];

        void KeepNewest(Predicate<RestorePoint> hasData)
        {
            if (Where(hasData) is [var newest, ..] && reasons[newest].Count == 0)
                reasons[newest].Add("last snapshot with data that dropped out");
        }

        // A later point has no mark if it was adopted or made by restic, and may be encrypted all the same.
        void KeepBefore(Suspicion change)
        {
            // Known damage only adds to what is kept, so that a copy or a listing, which lack it, never expect more.
            Predicate<RestorePoint>[] grades = [point => !point.LacksData, point => point.IsSound, IsCurrent];
            foreach (var isGood in grades)
            {
                bool IsUnmarked(RestorePoint point) => isGood(point) && !openChanges.Contains(point.Suspicion);
                var oldest = points.FindLast(IsUnmarked);
                KeepAmong(
                    point => IsUnmarked(point) && (point.Time <= change.Since || point.Id == oldest!.Id),
                    "last snapshot before a suspect change",
                    "among those before a suspect change"
                );
            }

            KeepOne(point => point.Suspicion == change, "records a suspect change");
        }

        // Only snapshots record a change or its acceptance, and the next run must know of them too.
        void KeepOne(Predicate<RestorePoint> isRecord, string reason)
        {
            if (Where(isRecord) is [var newest, ..] all && all.TrueForAll(number => reasons[number].Count == 0))
                reasons[newest].Add(reason);
        }

        // Applies the rules to the good points alone, and keeps the newest of them if a worse one follows it.
        void KeepAmong(Predicate<RestorePoint> isGood, string lastReason, string qualifier)
        {
            if (points.TrueForAll(isGood))
                return;
            var good = Where(isGood);
            foreach (var (number, matched) in good.Zip(Match(good.ConvertAll(index => points[index]), rules)))
            {
                if (reasons[number].Count > 0)
                    continue;
                if (number == good[0] && number > 0)
                    reasons[number].Add(lastReason);
                else
                    reasons[number].AddRange(matched.Select(rule => $"{rule} ({qualifier})"));
            }
        }
    }

    /// <summary>The rules that keep each point of a list sorted newest first.</summary>
    private static List<List<string>> Match(List<RestorePoint> points, KeepRules rules)
    {
        if (points.Count == 0)
            return [];

        var times = points.ConvertAll(point => point.Time);
        List<KeepBucket> buckets = [.. CountedBuckets(rules), .. WithinBuckets(rules, times)];
        var withinStart = rules.StartOf(rules.Within, times);
        List<List<string>> matches = [];
        foreach (var (number, point) in points.Index())
        {
            var tagLists = rules.Tags.Where(tags => TagLists.HasAll(point.Tags, tags));
            List<string> reasons = [.. tagLists.Select(TagLists.Describe)];
            if (!rules.Within.IsZero && point.Time > withinStart)
                reasons.Add($"within {rules.Within}");
            foreach (var bucket in buckets)
                bucket.Offer(point.Time, number, isOldest: number == points.Count - 1, reasons);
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

    private static List<KeepBucket> WithinBuckets(KeepRules rules, List<DateTimeOffset> times)
    {
        return
        [
            Bucket("hourly", rules.WithinHourly, Hour, days: 0),
            Bucket("daily", rules.WithinDaily, Day, days: 1),
            Bucket("weekly", rules.WithinWeekly, Week, days: 7),
            Bucket("monthly", rules.WithinMonthly, Month, days: 31),
            Bucket("yearly", rules.WithinYearly, Year, days: 366),
        ];

        KeepBucket Bucket(string name, KeepSpan span, Func<DateTimeOffset, int, int> slot, int days)
        {
            var start = rules.StartOf(span, times, TimeSpan.FromDays(days));
            return new($"{name} within {span}", span.IsZero ? 0 : KeepRules.Unlimited, start, slot);
        }
    }

    private static int Hour(DateTimeOffset time, int number) =>
        (((((time.Year * 100) + time.Month) * 100) + time.Day) * 100) + time.Hour;

    private static int Day(DateTimeOffset time, int number) => (((time.Year * 100) + time.Month) * 100) + time.Day;

    private static int Week(DateTimeOffset time, int number) =>
        (ISOWeek.GetYear(time.DateTime) * 100) + ISOWeek.GetWeekOfYear(time.DateTime);

    private static int Month(DateTimeOffset time, int number) => (time.Year * 100) + time.Month;

    private static int Year(DateTimeOffset time, int number) => time.Year;
}
