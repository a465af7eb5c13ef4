namespace Holdfast.Cluster.Nodes;

/// <summary>
/// Notices that a wall clock was set forward, by comparing it with a clock that is never stepped. It needs no other
/// node. The new time is accepted after a day, so it must be asked more often than that.
/// </summary>
/// <param name="startTime">The wall clock at the start.</param>
/// <param name="startUptime">The other clock at the same instant.</param>
public sealed class ClockStepDetector(DateTimeOffset startTime, TimeSpan startUptime)
{
    private static readonly TimeSpan LargeStep = TimeSpan.FromHours(1);
    private static readonly TimeSpan AcceptedAfter = TimeSpan.FromHours(24);

    private readonly Lock _gate = new();
    private (DateTimeOffset Time, TimeSpan Uptime) _trusted = (startTime, startUptime);

    /// <summary>Whether the wall clock is over an hour ahead of the last time that was trusted.</summary>
    public bool IsAhead(DateTimeOffset time, TimeSpan uptime)
    {
        lock (_gate)
        {
            var elapsed = uptime - _trusted.Uptime;
            if (time - _trusted.Time - elapsed > LargeStep && elapsed < AcceptedAfter)
                return true;
            _trusted = (time, uptime);
            return false;
        }
    }
}
