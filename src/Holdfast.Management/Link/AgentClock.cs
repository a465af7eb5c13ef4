using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Link;

/// <summary>The service's wall clock: the system time, unless the agent goes by another (ADR 104).</summary>
internal sealed class AgentClock(AgentLink agent, TimeProvider system) : TimeProvider
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private volatile Reading? _last;

    public override TimeZoneInfo LocalTimeZone => system.LocalTimeZone;

    public override long TimestampFrequency => system.TimestampFrequency;

    /// <summary>Whether nothing should be deleted by its age on a clock, because that may be wrong.</summary>
    public static bool IsInDoubt(TimeProvider time) => time is AgentClock { _last.IsInDoubt: true };

    /// <summary>Takes the time from what the agent has just answered.</summary>
    public void Observe(AgentInfo info) =>
        _last = info.Time is { } time ? new(time, system.GetTimestamp(), info.ClockDoubt is not null) : null;

    /// <summary>Asks the agent until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, system, cancellationToken);
            try
            {
                Observe(await agent.CallAsync(AgentApi.Get, cancellationToken));
            }
            catch (HoldfastException)
            {
                // The agent is restarting. Its last time is extrapolated meanwhile.
            }
        }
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
