namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Spaces attempts by a delay that doubles up to a limit.</summary>
internal sealed class RetrySchedule(TimeProvider time, TimeSpan first, TimeSpan longest)
{
    private (long Since, TimeSpan Delay)? _wait;

    public bool IsStarted => _wait is not null;

    public bool IsDue => _wait is not { } wait || time.GetElapsedTime(wait.Since) >= wait.Delay;

    public void Postpone() =>
        _wait = (time.GetTimestamp(), _wait is { } wait ? new(Math.Min(wait.Delay.Ticks * 2, longest.Ticks)) : first);

    public void Reset() => _wait = null;
}
