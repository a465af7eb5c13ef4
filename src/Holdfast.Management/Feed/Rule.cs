namespace Holdfast.Management.Feed;

/// <summary>Background work that runs when its inputs change or its deadline comes.</summary>
/// <param name="RunAsync">Returns the time until its next deadline. An exception ends the service.</param>
/// <param name="Inputs">Returns a value that is equal for as long as the inputs are. It must be cheap.</param>
internal sealed record Rule(Func<CancellationToken, Task<TimeSpan>> RunAsync, Func<object?> Inputs)
{
    /// <summary>Every rule runs at least this often. A rule without a deadline returns it.</summary>
    public static readonly TimeSpan Refresh = TimeSpan.FromMinutes(5);

    /// <summary>Gets the time before its first run, which no change shortens.</summary>
    public TimeSpan FirstDelay { get; init; }

    /// <summary>Gets how long a change has to wait after a run that took the given time.</summary>
    public Func<TimeSpan, TimeSpan> Rest { get; init; } = _ => TimeSpan.Zero;
}
