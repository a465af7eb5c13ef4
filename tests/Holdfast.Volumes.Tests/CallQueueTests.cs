using Holdfast.Volumes.Client;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class CallQueueTests
{
    [Fact]
    public async Task A_close_without_a_server_waits_for_a_minute_and_then_fails()
    {
        var time = new ManualTime();
        var calls = new CallQueue(new("test", _ => { }) { OwnerTimeout = TimeSpan.FromHours(1), Time = time });
        var first = CloseAsync();

        time.Seconds = 59;
        calls.WithdrawExpired();
        Assert.False(first.IsCompleted);

        time.Seconds = 60;
        calls.WithdrawExpired();
        var second = CloseAsync();
        Assert.True(first.IsCompleted && second.IsCompleted);
        Assert.All(await Task.WhenAll(first, second), reply => Assert.Equal(Errno.InputOutput, reply.Error));

        Task<Reply> CloseAsync() =>
            calls.SubmitAsync(new(new(Operation.Sync)) { IsRelease = true, IsSyncOnClose = true });
    }

    private sealed class ManualTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
