namespace Holdfast.Contracts.Policies;

/// <summary>The results of each protected item's backups, by day.</summary>
/// <param name="Days">The start of each day, the oldest first. The last one is today.</param>
public sealed record BackupCalendar(IReadOnlyList<DateTimeOffset> Days, IReadOnlyList<BackupCalendarItem> Items);

/// <param name="Days">One entry for each day of the calendar.</param>
public sealed record BackupCalendarItem(string Policy, string Key, IReadOnlyList<BackupDay> Days);

/// <summary>Counts the runs that started on a day, in all vaults of the policy.</summary>
/// <param name="Failed">The runs that failed or were missed.</param>
public sealed record BackupDay(long Completed, long Incomplete, long Failed);
