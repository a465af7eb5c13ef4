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

    /// <summary>It saved a snapshot that lacks files. Its state is <see cref="JobState.Completed"/>.</summary>
    Incomplete,

    Failed,

    Missed,

    Skipped,

    /// <summary>A user cancelled it. Its state is <see cref="JobState.Skipped"/>.</summary>
    Cancelled,
}
