using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Hosting;

namespace Holdfast.Agent.Local;

/// <summary>
/// The agent's wall clock: the system time, unless a majority of the nodes agrees on another (ADR 104). Timers and
/// timestamps are the system's, and leases never use it.
/// </summary>
/// <param name="system">The system's clocks.</param>
/// <param name="clock">A clock that is never stepped.</param>
/// <param name="gaps">Remembers the time across restarts.</param>
internal sealed class ClusterClock(TimeProvider system, INodeClock clock, ClockGapTracker? gaps = null) : TimeProvider
{
    private static readonly TimeSpan SampleLifetime = TimeSpan.FromMinutes(1);

    private readonly ClockStepDetector _steps = new(system.GetUtcNow(), clock.Now.Boot);
    private ImmutableDictionary<NodeName, Sample> _peers = ImmutableDictionary<NodeName, Sample>.Empty;

    /// <summary>Gets this machine's own time, whether or not it is right.</summary>
    public DateTimeOffset SystemTime => system.GetUtcNow();

    /// <summary>Gets how the system time differs from the other nodes'; null unless it may be the wrong one.</summary>
    public string? Skew => Read() is var (own, peers) ? ClockVote.DescribeSkew(own, [own, .. peers.Values]) : null;

    /// <summary>Gets why nothing should be deleted by its age on this machine; null when its time can be trusted.</summary>
    public string? Doubt => Skew ?? Step;

    /// <summary>Gets that the system time has jumped forward lately; null if it has not.</summary>
    public string? Step =>
        _steps.IsAhead(SystemTime, clock.Now.Boot)
            ? "had its clock set forward by over an hour within the last day"
            : null;

    /// <summary>Gets that this node has just returned from a long shutdown, or started with a wrong clock.</summary>
    public string? Gap =>
        gaps?.IsRecent == true
            ? "was down for over a day, or its clock is ahead, so it keeps the trash for a day"
            : null;

    /// <summary>Gets what an administrator should know of this clock. Other nodes can confirm it after a gap.</summary>
    public string? Problem => Skew ?? (Read().Peers.Count == 0 ? Step ?? Gap : null);

    public override TimeZoneInfo LocalTimeZone => system.LocalTimeZone;

    public override long TimestampFrequency => system.TimestampFrequency;

    /// <summary>Records the system time that another node has just reported.</summary>
    public void Observe(NodeName peer, DateTimeOffset time) =>
        ImmutableInterlocked.Update(ref _peers, peers => peers.SetItem(peer, new(time, clock.Now.Boot)));

    /// <summary>Returns <see cref="Skew"/> for another node; null also when it has not answered lately.</summary>
    public string? SkewOf(NodeName peer) =>
        Read() is var (own, peers) && peers.TryGetValue(peer, out var time)
            ? ClockVote.DescribeSkew(time, [own, .. peers.Values])
            : null;

    /// <summary>Keeps the time on disk, for the next start.</summary>
    public async Task RecordAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(SampleLifetime, system);
        do gaps?.Save();
        while (await timer.WaitForNextTickAsync(stop));
    }

    public override DateTimeOffset GetUtcNow()
    {
        var (own, boot) = (SystemTime, clock.Now.Boot);
        _steps.IsAhead(own, boot);
        foreach (var (_, sample) in _peers)
        {
            if (!ClockVote.Agree(sample.At(boot), own))
                return ClockVote.Choose(own, [own, .. Read().Peers.Values]) ?? own;
        }

        return own;
    }

    public override long GetTimestamp() => system.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        system.CreateTimer(callback, state, dueTime, period);

    private (DateTimeOffset Own, Dictionary<NodeName, DateTimeOffset> Peers) Read()
    {
        var (own, boot) = (SystemTime, clock.Now.Boot);
        var fresh = _peers.Where(peer => boot - peer.Value.Boot < SampleLifetime);
        return (own, fresh.ToDictionary(peer => peer.Key, peer => peer.Value.At(boot)));
    }

    private readonly record struct Sample(DateTimeOffset Time, TimeSpan Boot)
    {
        public DateTimeOffset At(TimeSpan boot) => Time + (boot - Boot);
    }
}
