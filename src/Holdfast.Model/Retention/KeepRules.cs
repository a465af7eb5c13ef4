namespace Holdfast.Model.Retention;

/// <summary>Which snapshots are kept: the union of what each rule keeps. Without any rule everything is.</summary>
public sealed record KeepRules
{
    /// <summary>The count that has no end.</summary>
    public const int Unlimited = -1;

    /// <summary>Gets how many of the latest are kept.</summary>
    public int Last { get; init; }

    /// <summary>Gets for how many hours that have a snapshot the newest of the hour is kept.</summary>
    public int Hourly { get; init; }

    public int Daily { get; init; }

    /// <summary>Gets for how many weeks (ISO 8601) the newest is kept.</summary>
    public int Weekly { get; init; }

    public int Monthly { get; init; }

    public int Yearly { get; init; }

    /// <summary>Gets how long before the newest snapshot all are kept.</summary>
    public KeepSpan Within { get; init; }

    public KeepSpan WithinHourly { get; init; }

    public KeepSpan WithinDaily { get; init; }

    public KeepSpan WithinWeekly { get; init; }

    public KeepSpan WithinMonthly { get; init; }

    public KeepSpan WithinYearly { get; init; }

    /// <summary>Gets lists of tags: a snapshot that has all of one list is kept.</summary>
    public IReadOnlyList<IReadOnlyList<string>> Tags { get; init; } = [];

    /// <summary>Gets the time zone whose daylight saving changes can lengthen a span. The default is UTC.</summary>
    public TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>
    /// Gets the longest pause in the schedule of the backups. If it is set, spans count a longer gap between two points
    /// as that pause, or as one day if that is more. Such a gap is a shutdown, or a clock that was wrong.
    /// </summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>Gets whether no rule is given.</summary>
    public bool IsEmpty =>
        Last == 0
        && Hourly == 0
        && Daily == 0
        && Weekly == 0
        && Monthly == 0
        && Yearly == 0
        && Tags.Count == 0
        && Within.IsZero
        && WithinHourly.IsZero
        && WithinDaily.IsZero
        && WithinWeekly.IsZero
        && WithinMonthly.IsZero
        && WithinYearly.IsZero;

    /// <summary>Returns the start of a span that ends at the newest point.</summary>
    /// <param name="newestFirst">The times of the points; at least one.</param>
    /// <param name="period">The gap that the span's own rule leaves, as a weekly one does.</param>
    public DateTimeOffset StartOf(KeepSpan span, IReadOnlyList<DateTimeOffset> newestFirst, TimeSpan period = default)
    {
        var start = span.Before(newestFirst[0], Zone);
        if (Interval is not { } interval)
            return start;
        var longest = new[] { TimeSpan.FromDays(1), interval, period }.Max();
        foreach (var (later, earlier) in newestFirst.Zip(newestFirst.Skip(1)))
        {
            var excess = later - earlier - longest;
            if (later > start && excess > TimeSpan.Zero)
                start = excess < start - DateTimeOffset.MinValue ? start.ToUniversalTime() - excess : default;
        }

        return start;
    }
}
