namespace Holdfast.Contracts.Client;

/// <summary>Spaces polls, so that they take at most a fifth of a slow node's time from the work that they wait for.</summary>
public static class PollPace
{
    private const int RestFactor = 4;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    /// <summary>Returns the pause after a poll that took <paramref name="duration"/>.</summary>
    public static TimeSpan After(TimeSpan duration, TimeSpan shortest, TimeSpan? longest = null) =>
        new(Math.Max(shortest.Ticks, Math.Min(duration.Ticks * RestFactor, (longest ?? LongestPause).Ticks)));
}
