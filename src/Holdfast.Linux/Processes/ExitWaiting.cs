namespace Holdfast.Linux.Processes;

public static class ExitWaiting
{
    /// <summary>Returns whether a program's exit, or the end of its output, came within the limit.</summary>
    public static async Task<bool> CompletesWithinAsync(
        this Task task,
        TimeSpan limit,
        TimeProvider time,
        CancellationToken cancellationToken = default
    )
    {
        try
        {
            await task.WaitAsync(limit, time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
