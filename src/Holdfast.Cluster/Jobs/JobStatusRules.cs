namespace Holdfast.Cluster.Jobs;

/// <summary>Derives the status of a job from the inputs and the result of <see cref="JobPlanner.Decide"/>.</summary>
public static class JobStatusRules
{
    /// <summary>The status of a job that an available node owns.</summary>
    public static JobStatus Of(JobSpec job, JobLedger ledger, JobSurroundings around, JobDecision decision)
    {
        if (ledger.Open is { State: JobState.Running })
            return JobStatus.Running;
        if (ledger.Hold is not null)
            return JobStatus.Paused;
        if (IsBlocked(job, around, decision))
            return JobStatus.Blocked;

        return (ledger.Open, decision) switch
        {
            ({ NotBefore: not null }, _) => JobStatus.Retrying,
            ({ Attempt: not null }, JobDecision.Start) => JobStatus.Resuming,
            (null, JobDecision.Wait wait) when ledger.Requests.IsEmpty => job.Schedule is JobSchedule.OnDemand
                ? JobStatus.Idle
            : wait.Until is null ? JobStatus.Blocked // The schedule never matches.
            : JobStatus.Scheduled,
            _ => JobStatus.Queued,
        };
    }

    /// <summary>The status of a job that no available node owns.</summary>
    public static JobStatus WithoutOwner(JobLedger ledger, bool isDisabled) =>
        isDisabled ? JobStatus.Disabled
        : ledger.Hold is not null ? JobStatus.Paused
        : JobStatus.Blocked;

    private static bool IsBlocked(JobSpec job, JobSurroundings around, JobDecision decision) =>
        around.Stopped is not null
        || around.Obstacle is not null
        || job.Calendars.Any(name => around.Calendars.Find(name) is null)
        || decision is JobDecision.Wait { State: JobState.Paused, Until: null }; // Its allowed hours never begin.
}
