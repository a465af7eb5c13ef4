namespace Holdfast.Volumes;

internal static class RunningTime
{
    private const int Steps = 30;

    /// <summary>
    /// Tells whether a task completes within a time in which this process ran. It waits in steps, so that a
    /// suspension of the node counts as only one of them.
    /// </summary>
    public static async Task<bool> CompletesWhileRunningAsync(
        this Task task,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellation = default
    )
    {
        for (var step = 0; step < Steps && !task.IsCompleted; step++)
        {
            await task.WaitAsync(limit / Steps, time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }

        return task.IsCompleted;
    }
}
