namespace Holdfast.Model.Retention;

/// <summary>The time for which an expired snapshot can be recovered.</summary>
public static class UndoPeriod
{
    /// <summary>The period of a policy or a copy that states none.</summary>
    public const string Default = "7d";

    /// <summary>
    /// Returns the latest deadline that a scheduled prune takes as reached: the end of its day. A weekly prune would
    /// otherwise miss a deadline by seconds, and keep the data for a second week.
    /// </summary>
    /// <param name="period">One of less than a day is kept to the second.</param>
    public static DateTimeOffset DueAt(DateTimeOffset now, TimeSpan period, TimeZoneInfo zone) =>
        period > TimeSpan.Zero && period < TimeSpan.FromDays(1)
            ? now
            : now + TimeSpan.FromDays(1) - TimeZoneInfo.ConvertTime(now, zone).TimeOfDay - TimeSpan.FromTicks(1);
}
