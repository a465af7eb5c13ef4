namespace Holdfast.Cluster.Jobs;

/// <summary>The progress or outcome of a run. It refines <see cref="JobState"/>, whose values are released.</summary>
public enum RunStatus
{
    /// <summary>It waits for its first attempt.</summary>
    Queued,

    Running,

    Paused,

    Resuming,

    /// <summary>An attempt failed, and it waits for the next one.</summary>
    Retrying,

    Completed,

    /// <summary>It ran to its end, and its result lacks data. Its state is completed or failed.</summary>
    Incomplete,

    Failed,

    Missed,

    Skipped,

    /// <summary>A user cancelled it. Its state is <see cref="JobState.Skipped"/>.</summary>
    Cancelled,
}
