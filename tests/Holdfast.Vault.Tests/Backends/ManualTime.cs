using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Vault.Tests.Backends;

/// <summary>A clock that stands still while somebody works, and jumps to the next timer as soon as one is set: waits take no time and are counted.</summary>
internal sealed class ManualTime() : FakeTimeProvider(DateTimeOffset.UnixEpoch.AddDays(1))
{
    public List<TimeSpan> Waits { get; } = [];

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime > TimeSpan.Zero)
        {
            lock (Waits) Waits.Add(dueTime);
            Advance(dueTime);
        }

        return System.CreateTimer(callback, state, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }
}
