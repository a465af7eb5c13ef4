using Microsoft.Extensions.Time.Testing;

namespace Holdfast.Vault.Tests.Vaults;

/// <summary>A fake clock on which waits of less than a second end at once.</summary>
internal sealed class StillClock(DateTimeOffset now) : FakeTimeProvider(now)
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        dueTime >= TimeSpan.Zero && dueTime < TimeSpan.FromSeconds(1)
            ? System.CreateTimer(callback, state, TimeSpan.Zero, Timeout.InfiniteTimeSpan)
            : base.CreateTimer(callback, state, dueTime, period);
}
