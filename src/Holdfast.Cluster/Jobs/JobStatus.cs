namespace Holdfast.Cluster.Jobs;

/// <summary>What a job is doing. Unlike <see cref="JobState"/>, it tells a healthy wait from a problem.</summary>
public enum JobStatus
{
    /// <summary>The next run is not due yet, or the job is outside its allowed hours.</summary>
    Scheduled,

    /// <summary>It runs on demand, and no run is requested.</summary>
    Idle,

    /// <summary>A run is due and waits for a concurrency slot or for the allowed hours.</summary>
    Queued,

    Running,

    /// <summary>An interrupted run is about to continue from its checkpoint.</summary>
    Resuming,

    /// <summary>An attempt failed, and the run waits for the next one.</summary>
    Retrying,

    /// <summary>No run can start until something else changes, such as a machine that is offline.</summary>
    Blocked,

    /// <summary>A user paused it.</summary>
    Paused,

    /// <summary>A user stopped its role.</summary>
    Disabled,
}
