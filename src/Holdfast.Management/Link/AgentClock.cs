using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Link;

/// <summary>The service's wall clock: the system time, unless the agent goes by another (ADR 104).</summary>
internal sealed class AgentClock(TimeProvider system) : TimeProvider
{
    private static readonly TimeSpan SmallestJump = TimeSpan.FromSeconds(5);

    private volatile Reading? _last;
    private Reading? _lastJump;

    /// <summary>Gets how often the wall clock has jumped, which moves deadlines that were derived from it.</summary>
    public int Jumps { get; private set; }

    public override TimeZoneInfo LocalTimeZone => system.LocalTimeZone;

    public override long TimestampFrequency => system.TimestampFrequency;

    /// <summary>Whether nothing should be deleted by its age on a clock, because that may be wrong.</summary>
    public static bool IsInDoubt(TimeProvider time) => time is AgentClock { _last.IsInDoubt: true };

    /// <summary>Takes the time from what the agent has just reported. It is extrapolated until the next.</summary>
    public void Observe(AgentInfo info)
    {
        _last = info.Time is { } time ? new(time, system.GetTimestamp(), info.ClockDoubt is not null) : null;
        var now = GetUtcNow();
        if (_lastJump is { } at && (now - at.Time - system.GetElapsedTime(at.Timestamp)).Duration() < SmallestJump)
            return;
        _lastJump = new(now, system.GetTimestamp(), IsInDoubt: false);
        Jumps++;
    }

    public override DateTimeOffset GetUtcNow()
    {
        var own = system.GetUtcNow();
        var agents = _last is { } last ? last.Time + system.GetElapsedTime(last.Timestamp) : own;
        return ClockVote.Agree(own, agents) ? own : agents;
    }

    public override long GetTimestamp() => system.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        system.CreateTimer(callback, state, dueTime, period);

    private sealed record Reading(DateTimeOffset Time, long Timestamp, bool IsInDoubt);
}
