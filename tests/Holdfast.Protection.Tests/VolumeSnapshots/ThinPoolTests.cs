using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.Tests.VolumeSnapshots;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class ThinPoolTests
{
    [Theory]
    [InlineData(89.9, null)]
    [InlineData(90, ThinPool.FullCode)]
    public async Task No_snapshot_is_taken_in_a_nearly_full_pool(double percent, string? code)
    {
        var pool = new ThinPool("vg/pool", _ => Task.FromResult(percent));

        Assert.Equal(
            code,
            ((HoldfastException?)await Record.ExceptionAsync(() => pool.RequireRoomAsync(default)))?.Code
        );
    }

    [Theory]
    [InlineData(0.5, "93 % full")]
    [InlineData(8, "58 % full")]
    public async Task A_snapshot_is_given_up_earlier_the_faster_the_pool_fills(double step, string message)
    {
        var percent = 50.0;
        var pool = new ThinPool("vg/pool", _ => Task.FromResult((percent += step) - step + 0.1));

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            ThinPool.WhileRoomAsync([pool], new TaskCompletionSource<int>().Task.WaitAsync, new NoWaiting(), default)
        );

        Assert.Equal(ThinPool.FullCode, error.Code);
        Assert.Contains(message, error.Message);
    }

    [Fact]
    public async Task A_pool_that_does_not_grow_lets_the_backup_finish()
    {
        var (readings, done) = (0, new TaskCompletionSource<int>());
        var pool = new ThinPool("vg/pool", _ =>
        {
            if (++readings == 20)
                done.SetResult(7);
            return Task.FromResult(92.0);
        });

        Assert.Equal(7, await ThinPool.WhileRoomAsync([pool], done.Task.WaitAsync, new NoWaiting(), default));
    }

    private sealed class NoWaiting : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
