using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Tests.Resources.Postgres;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class StandbyPositionReaderTests
{
    private static readonly WalPosition Identified = new(2, 100);
    private static readonly StandbyProgress Streaming = new(DateTime.UnixEpoch, 150, new(2, 200), false);

    private bool _isConnected;

    [Fact]
    public async Task A_standby_that_streams_the_timeline_it_replays_needs_no_replication_connection()
    {
        Assert.Equal(Streaming.Received, await ReadAfterStreamingAsync(Streaming));
        Assert.False(_isConnected);
    }

    [Fact]
    public Task A_standby_that_stopped_streaming_is_asked() => AssertAskedAsync(Streaming with { Received = null });

    [Fact]
    public Task A_received_timeline_does_not_count_before_replay_reaches_it() =>
        AssertAskedAsync(Streaming with { Received = new(3, 200) });

    [Fact]
    public Task A_receiver_that_is_behind_the_local_WAL_does_not_count() =>
        AssertAskedAsync(Streaming with { ReplayLsn = 201 });

    [Fact]
    public Task A_restarted_server_is_asked() =>
        AssertAskedAsync(Streaming with { ServerStart = DateTime.UnixEpoch.AddSeconds(1) });

    [Fact]
    public Task The_connection_is_kept_beside_other_senders() =>
        AssertAskedAsync(Streaming with { HasOtherSenders = true });

    private async Task AssertAskedAsync(StandbyProgress progress)
    {
        Assert.Equal(Identified, await ReadAfterStreamingAsync(progress));
        Assert.True(_isConnected);
    }

    private async Task<WalPosition> ReadAfterStreamingAsync(StandbyProgress progress)
    {
        var reader = new StandbyPositionReader(
            _ =>
            {
                _isConnected = true;
                return Task.FromResult(Identified);
            },
            () => Task.FromResult(_isConnected = false)
        );
        Assert.Equal(Identified, await reader.ReadAsync(Streaming, default));
        return await reader.ReadAsync(progress, default);
    }
}
