namespace Holdfast.Management.Tests.Feed;

/// <summary>A clock that only the test moves. Its timers run in real time.</summary>
internal sealed class ManualClock : TimeProvider
{
    private readonly DateTimeOffset _start = TimeProvider.System.GetUtcNow();

    public TimeSpan Elapsed { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Elapsed.Ticks;

    public override DateTimeOffset GetUtcNow() => _start + Elapsed;
}
