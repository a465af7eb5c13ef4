using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;

namespace Holdfast.Management.Coverage;

/// <summary>Derives how old a restore point may be from the schedules that should replace it (ADR 147). Pure.</summary>
internal static class ImpliedRpo
{
    /// <summary>Applies if no run is ever due. It allows for a weekly backup that is started from outside.</summary>
    public static readonly TimeSpan Unscheduled = TimeSpan.FromDays(8);

    private static readonly TimeSpan Continuous = TimeSpan.FromDays(1);
    private static readonly TimeSpan RunTime = TimeSpan.FromHours(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(366);

    /// <summary>The time until one of the jobs has missed two runs in a row; null if none is ever due.</summary>
    public static TimeSpan? After(DateTimeOffset point, IEnumerable<JobSpec?> jobs, CalendarBook calendars) =>
        // A snapshot can claim any date, and calendars cannot count back from the year 1.
        point < DateTimeOffset.UnixEpoch
            ? null
            : jobs.OfType<JobSpec>().Min(job => After(point, job, calendars));

    private static TimeSpan? After(DateTimeOffset point, JobSpec job, CalendarBook calendars)
    {
        if (NextStart(point, job, calendars) is not { } first)
            return null;

        var second = NextStart(first, job, calendars) ?? first;
        var rpo = second - point + job.Jitter + (job.Schedule is JobSchedule.Continuous ? Continuous : RunTime);
        return rpo < Longest ? rpo : Longest;
    }

    private static DateTimeOffset? NextStart(DateTimeOffset after, JobSpec job, CalendarBook calendars) =>
        job.NextDue(after, after, calendars) is not { } due ? null
        : job.Hours is { } hours && !hours.IsOpen(due, calendars) ? hours.NextChange(due, calendars)
        : due;
}
