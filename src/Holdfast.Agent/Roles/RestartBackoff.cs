using Holdfast.Cluster.Leases;

namespace Holdfast.Agent.Roles;

/// <summary>
/// Spaces the restarts of one resource. The first restart is immediate; while the resource keeps failing right after
/// its start, the delay doubles from one second.
/// </summary>
internal sealed class RestartBackoff
{
    private const int MaxDelaySeconds = 10;
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(3);

    private ClockReading _started;
    private int _nextDelaySeconds;
    private bool _hasFailed;

    public void OnFailure(ClockReading now)
    {
        if (now.ObservedSince(_started) >= StableAfter)
            _nextDelaySeconds = 0;
        _hasFailed = true;
    }

    /// <summary>Returns how long this start waits. A start that follows no failure never does.</summary>
    public TimeSpan OnStart(ClockReading now)
    {
        var delay = TimeSpan.FromSeconds(_hasFailed ? _nextDelaySeconds : 0);
        _nextDelaySeconds = _hasFailed ? Math.Clamp(_nextDelaySeconds * 2, 1, MaxDelaySeconds) : 0;
        _hasFailed = false;
        _started = now.Plus(delay);
        return delay;
    }
}
