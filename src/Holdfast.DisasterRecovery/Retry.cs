using Holdfast.Store;

namespace Holdfast.DisasterRecovery;

internal static class Retry
{
    public static readonly TimeSpan OutageLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Runs a step, and repeats it during a short outage of the cluster, such as after a voter has joined.</summary>
    public static Task StepAsync(
        DisasterRecoveryContext context,
        ScenarioStep step,
        CancellationToken cancellationToken
    )
    {
        string? shown = null;
        return WhileAsync(
            context,
            OutageLimit,
            ShowOutage,
            () => step.RunAsync(context, cancellationToken),
            cancellationToken
        );

        bool ShowOutage(HoldfastException error)
        {
            if (!IsOutage(error))
                return false;
            if (error.Message != shown)
                context.Say($"  {shown = error.Message}");
            return true;
        }
    }

    public static bool IsOutage(HoldfastException error) =>
        error.Code is "recover.cluster-unavailable" or StoreUnavailableException.StableCode;

    /// <summary>Repeats an action while it fails in an expected way. The limit counts from its first failure.</summary>
    public static async Task WhileAsync(
        DisasterRecoveryContext context,
        TimeSpan limit,
        Func<HoldfastException, bool> isExpected,
        Func<Task> action,
        CancellationToken cancellationToken
    )
    {
        long? firstFailure = null;
        while (true)
        {
            try
            {
                await action();
                return;
            }
            catch (HoldfastException error) when (isExpected(error))
            {
                firstFailure ??= context.Time.GetTimestamp();
                if (context.Time.GetElapsedTime(firstFailure.Value) >= limit)
                    throw;
                await Task.Delay(Pause, context.Time, cancellationToken);
            }
        }
    }
}
