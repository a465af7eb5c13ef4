namespace Holdfast.Agent.Upgrades;

/// <summary>A drained node refuses to restart until its own view of the cluster store shows that its roles have left.</summary>
internal static class RestartRetry
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Repeats a restart request after that refusal alone. After any other error, the node may be restarting.</summary>
    public static async Task RunAsync(Func<Task> request, TimeProvider time, CancellationToken cancellationToken)
    {
        var begun = time.GetTimestamp();
        while (true)
        {
            try
            {
                await request();
                return;
            }
            catch (HoldfastException error)
                when (error.Code == "upgrade.not-empty" && time.GetElapsedTime(begun) < Limit)
            {
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
    }
}
