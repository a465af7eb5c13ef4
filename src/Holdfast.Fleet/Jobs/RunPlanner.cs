using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Jobs;

/// <summary>Decides when a machine's job is due. Any number of missed runs become one.</summary>
internal static class RunPlanner
{
    /// <returns>A time up to <paramref name="now"/> if a run may start; null if none is planned.</returns>
    public static DateTimeOffset? NextStart(
        JobSpec job,
        JobProgress progress,
        DateTimeOffset now,
        CalendarBook calendars
    )
    {
        if (progress.IsRequested)
            return now;
        DateTimeOffset? due = Scheduled(job, progress, now, calendars) is { } time
            ? time + (progress.Handled is null ? TimeSpan.Zero : job.PutOff(time))
            : null;
        if (Retry(job, progress) is { } retry && !(due < retry))
            due = retry;
        if (due is not { } start || job.Hours is not { } hours)
            return due;
        var earliest = start > now ? start : now;
        return hours.IsOpen(earliest, calendars) ? start : hours.NextChange(earliest, calendars);
    }

    public static JobProgress Start(JobSpec job, JobProgress progress, DateTimeOffset now, CalendarBook calendars)
    {
        var due = Scheduled(job, progress, now, calendars);
        if (!(due <= now))
            return progress with { IsRequested = false, Failures = progress.IsRequested ? 0 : progress.Failures };

        // Counting from the due time keeps an interval from drifting by the time between polls.
        var handled = job.NextDue(due.Value, now, calendars) <= now ? now : due.Value;
        return progress with { Handled = handled, IsRequested = false, Failures = 0 };
    }

    /// <summary>Drops the run that is requested or due, and any retry.</summary>
    public static JobProgress Skip(JobSpec job, JobProgress progress, DateTimeOffset now, CalendarBook calendars) =>
        Start(job, progress, now, calendars) with
        {
            Failures = 0,
        };

    public static JobProgress End(JobProgress progress, FleetRun run, bool isCancelled) =>
        progress with
        {
            LastRun = run,
            LastBackup = run.State == FleetRunState.Completed ? run.Started : progress.LastBackup,
            Failures =
                !isCancelled && run.State is FleetRunState.Failed or FleetRunState.Interrupted
                    ? progress.Failures + 1
                    : 0,
        };

    private static DateTimeOffset? Scheduled(
        JobSpec job,
        JobProgress progress,
        DateTimeOffset now,
        CalendarBook calendars
    ) =>
        job.Schedule is JobSchedule.OnDemand ? null
        // The first backup does not wait, and neither does one after the server's clock was set back.
        : progress.Handled is not { } handled || handled > now.AddHours(1) ? now
        : job.NextDue(handled, progress.LastRun?.Ended, calendars);

    private static DateTimeOffset? Retry(JobSpec job, JobProgress progress)
    {
        if (progress is not { Failures: > 0, LastRun: { Ended: { } ended } run })
            return null;

        // A laptop is interrupted whenever it sleeps, so interruptions never use the retries up.
        var retries =
            run.State == FleetRunState.Interrupted ? job.Retries with { Transient = int.MaxValue } : job.Retries;
        return ended + retries.After(ErrorClass.Transient, progress.Failures - 1);
    }
}
